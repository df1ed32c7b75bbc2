/**
 * Quotes the body and Location header of a sink's error response, without secrets, for the status and log.
 */
import { truncateText } from '../../util/truncate-text.ts';

/**
 * How many bytes of a response body are kept and searched for secrets. That is several times the length of
 * any header value, so a secret that begins in the quoted part is found whole.
 */
export const MAX_EXPLAINED_BYTES = 64 * 1024;
const MAX_SHOWN_CHARS = 200;
/**
 * The shortest word of a header value that is redacted. Shorter words would match unrelated text by chance.
 */
const MIN_SECRET_CHARS = 4;

/**
 * Returns a clause that quotes the Location header and the start of the body, or '' if there is neither.
 * `secrets` are the values of the request's headers, and are replaced by `***`. So is each word of them,
 * because a sink may echo only the token of `Bearer TOKEN`.
 */
export function explanationOf(
  { location, body }: { readonly location: unknown; readonly body: Buffer },
  secrets: Iterable<string>,
): string {
  const words = [...secrets].flatMap((value) => [
    value,
    ...value.split(/[\s,;="]+/).filter(({ length }) => length >= MIN_SECRET_CHARS),
  ]);
  const forms = words
    .filter(Boolean)
    .flatMap((word) => [word, encodeURIComponent(word.toWellFormed()), word.replaceAll('/', '\\/')]);
  const quoted = (text: string): string => {
    const line = forms
      .reduce((rest, form) => rest.replaceAll(form, '***'), text)
      .replace(/[\s\p{C}]+/gu, ' ');
    return JSON.stringify(truncateText(line.trim(), MAX_SHOWN_CHARS));
  };
  const parts = [
    ...(typeof location === 'string' ? [`the Location ${quoted(location)}`] : []),
    ...(body.length > 0 ? [`the text ${quoted(body.toString())}`] : []),
  ];
  return parts.length > 0 ? ` with ${parts.join(' and ')}` : '';
}
