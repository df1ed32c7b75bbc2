/** Something that runs and can be lost for a while, as the event source is when Knative replaces its adapter. */
export interface Losable extends AsyncDisposable {
  lose(milliseconds: number): Promise<void>;
}

/** `start` returns what stops it. */
export function losable(start: () => () => Promise<void>): Losable {
  let stop: (() => Promise<void>) | undefined = start();
  let comesBack: NodeJS.Timeout | undefined;
  const end = async (): Promise<void> => {
    clearTimeout(comesBack);
    const running = stop;
    stop = undefined;
    await running?.();
  };
  return {
    async lose(milliseconds) {
      await end();
      comesBack = setTimeout(() => {
        stop = start();
      }, milliseconds);
    },
    [Symbol.asyncDispose]: end,
  };
}
