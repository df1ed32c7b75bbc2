/** An answer that says no, in the words of S3. */
export class Refusal extends Error {
  readonly status: number;
  readonly code: string;
  /** Further elements of the answer. */
  readonly details: Readonly<Record<string, string>>;
  constructor(status: number, code: string, message: string, details: Readonly<Record<string, string>> = {}) {
    super(message);
    this.status = status;
    this.code = code;
    this.details = details;
  }
}

export const element = (
  name: string,
  content: string | number | Readonly<Record<string, string | number>>,
): string =>
  `<${name}>${
    typeof content === 'object'
      ? Object.entries(content)
          .map(([inner, text]) => element(inner, text))
          .join('')
      : String(content).replace(/[&<>]/g, (char) => `&#${char.charCodeAt(0)};`)
  }</${name}>`;
