/**
 * Defines the error that the fake S3 server sends as an error response, and a helper that writes XML
 * elements.
 */

export class S3Error extends Error {
  readonly status: number;
  readonly code: string;
  /** Additional XML elements of the error response, such as Region. */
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
