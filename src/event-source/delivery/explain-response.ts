/** Words what a sink has said beside its status, for a source's status and log. */
import { truncateText } from '../../util/truncate-text.ts';

/** The bytes of a response that are searched for secrets. A header's value fits into them several times. */
export const MAX_EXPLAINED_BYTES = 64 * 1024;
const MAX_SHOWN_CHARS = 200;
/** A shorter word of a header's value is no secret, and would be found by chance. */
const MIN_SECRET_CHARS = 4;

/**
 * Returns the `Location` and the start of the body, each as a quoted line, or '' if there are none. `secrets`
 * are the values of the request's headers. Each of their words is left out too, because a sink may repeat
 * only the token of `Bearer TOKEN`.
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
