/** All that the plugin does goes through kubectl. So it has the user's login, context and rights, and none of its own. */
import { spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { inUtf8 } from './locale.ts';

/** Something that a person can mend. The message says how. */
export class CommandError extends Error {
  override readonly name: string = 'CommandError';
}

/** The API server says that the user has no right to this. */
export class Forbidden extends CommandError {
  override readonly name = 'Forbidden';
}

/** There is no such object. */
export class Missing extends CommandError {
  override readonly name = 'Missing';
}

/** Whether a list has failed because its kind is not installed. Missing: kubectl's cache still has the kind. */
export const lacksKind = (trouble: CommandError): boolean =>
  trouble instanceof Missing || trouble.message.includes("doesn't have a resource type");

/** Milliseconds that an answer may take. One thing that hangs must not hide all others. */
const ANSWER_TIMEOUT_MS = 8_000;

/** As the user named it. What is undefined is as in kubectl's configuration. */
export interface Target {
  readonly namespace?: string | undefined;
  readonly context?: string | undefined;
  readonly kubeconfig?: string | undefined;
}

/** A program in a member's container. */
export interface Running {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Resolves when all output is read: with the reason if it has failed. */
  readonly ended: Promise<CommandError | undefined>;
  /** Ends its input, and kubectl too if that is not enough. */
  stop(): Promise<void>;
}

export class Kubectl {
  readonly #target: Target;
  /** For every call. They come first, so that a call may name another namespace. */
  readonly #options: readonly string[];

  constructor(target: Target) {
    this.#target = target;
    this.#options = optionsFor(target);
  }

  /**
   * A command for the user to type, so that it reaches what this one reaches. The options go behind the words, as kubectl takes none before the name
   * of a plugin, and before a comment.
   */
  typed(command: string, namespace = this.#target.namespace): string {
    const { context, kubeconfig } = this.#target;
    const options = [...(namespace ? ['-n', namespace] : []), ...optionsFor({ context, kubeconfig })];
    return command.replace(/( +#.*)?$/, (comment) =>
      [...options.map((option) => ` ${quoted(option)}`), comment].join(''),
    );
  }

  /** Standard output. Throws CommandError. */
  async text(args: readonly string[], { input = '', deadline = ANSWER_TIMEOUT_MS } = {}): Promise<string> {
    try {
      return await this.#run(args, input, deadline);
    } catch (cause) {
      if (!(cause instanceof Missing) || !NAMESPACED_NOT_FOUND.test(cause.message)) throw cause;
      throw new Missing(`${cause.message} in namespace ${await this.#namespaceOf(args)}`, { cause });
    }
  }

  /** Where a call has searched, which the API server's answer does not say. */
  async #namespaceOf(args: readonly string[]): Promise<string> {
    const named = /(?:^| )(?:-n |--namespace=)(\S+)/.exec(args.join(' '))?.[1] ?? this.#target.namespace;
    if (named) return named;
    return this.#run(
      ['config', 'view', '--minify', '-o', 'jsonpath={..namespace}'],
      '',
      ANSWER_TIMEOUT_MS,
    ).then(
      (namespace) => namespace.trim() || 'default',
      () => 'of the current context',
    );
  }

  #run(args: readonly string[], input: string, deadline: number): Promise<string> {
    return new Promise((resolve, reject) => {
      const child = spawn('kubectl', [...this.#options, ...args]);
      const limit = setTimeout(() => {
        // a login plugin that hangs outlives kubectl and holds its pipes open, so their end is not waited for
        child.kill('SIGKILL');
        for (const pipe of child.stdio) pipe?.destroy();
        reject(
          new CommandError(
            `no answer within ${deadline / 1_000} s: the API server, or what logs you in there, hangs`,
          ),
        );
      }, deadline);
      const [output, errors]: [Buffer[], Buffer[]] = [[], []];
      child.stdout.on('data', (chunk: Buffer) => output.push(chunk));
      child.stderr.on('data', (chunk: Buffer) => errors.push(chunk));
      child.stdin.on('error', () => undefined);
      child.stdin.end(input);
      child.once('error', () => reject(new CommandError('kubectl is not on the PATH')));
      child.once('close', (code) => {
        clearTimeout(limit);
        if (code === 0) resolve(Buffer.concat(output).toString());
        else reject(troubleOf(Buffer.concat(errors).toString().replace(KLOG, '').trim()));
      });
    });
  }

  /** Merges these fields into the spec of a Mysql. */
  async patchSpec(name: string, spec: object): Promise<void> {
    await this.text(['patch', 'mysql', name, '--type=merge', '-p', JSON.stringify({ spec })]);
  }

  async json<T>(...args: readonly string[]): Promise<T> {
    const text = await this.text([...args, '-o', 'json']);
    try {
      return JSON.parse(text) as T;
    } catch {
      throw new CommandError(`kubectl ${args.join(' ')} gave no JSON, but: ${text.trim().slice(0, 200)}`);
    }
  }

  async list<T>(...args: readonly string[]): Promise<readonly T[]> {
    return (await this.json<{ readonly items: readonly T[] }>('get', ...args)).items;
  }

  /** Has no deadline: a statement may take hours. */
  exec(pod: string, command: readonly string[]): Running {
    const child = spawn('kubectl', [...this.#options, 'exec', '-i', pod, '-c', 'mysqld', '--', ...command]);
    const { stdin, stdout, stderr } = child;
    let said = '';
    stderr.setEncoding('utf8').on('data', (text: string) => {
      said = (said + text).slice(-8_192);
    });
    stdin.on('error', () => undefined);
    const ended = new Promise<CommandError | undefined>((resolve) => {
      child.once('error', () => resolve(new CommandError('kubectl is not on the PATH')));
      child.once('close', (code) => {
        const why = said
          .replace(KLOG, '')
          .replace(/\ncommand terminated with exit code.*/, '')
          .trim();
        resolve(code === 0 && !/^ERROR/m.test(why) ? undefined : troubleOf(why));
      });
    });
    const stop = async (): Promise<void> => {
      stdin.end();
      const limit = setTimeout(() => {
        child.kill('SIGKILL');
        for (const pipe of child.stdio) pipe?.destroy();
      }, 2_000);
      await ended;
      clearTimeout(limit);
    };
    return { stdin, stdout, ended, stop };
  }

  /** Gives a program in a member's container the user's input and output, and the terminal if there is one. Resolves with its exit code. */
  attached(pod: string, command: readonly string[]): Promise<number> {
    const [input, whole] = process.stdin.isTTY ? ['-it', inUtf8(command)] : ['-i', command];
    const args = ['exec', input, pod, '-c', 'mysqld', '--', ...whole];
    return new Promise((resolve, reject) => {
      const child = spawn('kubectl', [...this.#options, ...args], { stdio: 'inherit' });
      child.once('error', () => reject(new CommandError('kubectl is not on the PATH')));
      child.once('close', (code) => resolve(code ?? 1));
    });
  }
}

const optionsFor = (target: Target): readonly string[] =>
  Object.entries(target).flatMap(([option, value]) => (value === undefined ? [] : [`--${option}=${value}`]));

const quoted = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;

/** `pods "db-0" not found`, but not of kinds that are cluster-scoped. */
const NAMESPACED_NOT_FOUND = /^(?!namespaces|nodes|customresourcedefinitions)\S+ "[^"]*" not found$/;

/** Lines of kubectl's own log. What they mean comes behind them, in words for a person. */
const KLOG = /^[EWI]\d{4} .*\n/gm;

/** `Error from server (Forbidden): pods is forbidden: User "eve" cannot list resource "pods" in API group "" in the namespace "web"` */
function troubleOf(said: string): CommandError {
  const [, right] =
    /cannot (.*?)( in API group "[^"]*")?( in the namespace "[^"]*"| at the cluster scope)?$/m.exec(said) ??
    [];
  if (/\(Forbidden\)/.test(said)) return new Forbidden(`you may not ${(right ?? said).replaceAll('"', '')}`);
  const why =
    said.replace(/^(error|Error from server \(\w+\)): /, '') || 'kubectl failed and did not say why';
  return /\(NotFound\)/.test(said) ? new Missing(why) : new CommandError(why);
}
