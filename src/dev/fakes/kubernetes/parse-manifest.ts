/**
 * Parses a YAML manifest into Kubernetes objects. Its errors point out causes that are invisible in an
 * editor, such as a no-break space.
 */
import { parseAllDocuments } from 'yaml';
import { at, isObject, type JsonObject, textAt } from './api/json-helpers.ts';

/**
 * Matches a special Unicode space in a line's indentation, after a key's colon or after a list item's dash.
 */
const ODD_SPACE = /^[ -]*(?:[\w./-]+: *)?([\u00a0\u2000-\u200b\u202f\u3000])/;

export function parseManifest(text: string): JsonObject[] {
  // Normalise the line breaks, because YAML allows a lone CR as one but the parser does not.
  const lines = text.split(/\r\n?|\n/);
  const documents = parseAllDocuments(lines.join('\n'), { merge: true });
  const [cause] = documents.flatMap(({ errors }) => errors);
  if (cause) throw new Error(oddSpaceIn(lines) ?? cause.message, { cause });
  const objects = documents.map((document) => document.toJS() as unknown).filter(isObject);
  const misindented = objects.some(hasIndentedKey) && oddSpaceIn(lines);
  if (misindented) throw new Error(misindented);
  const [notText] = objects.flatMap(nonStringMetadataErrors);
  if (notText) throw new Error(notText);
  const unnamed = objects.find((object) => !textAt(object, 'metadata', 'name')?.trim());
  if (!unnamed) return objects;
  const kind = textAt(unnamed, 'kind') ?? 'object';
  throw new Error(oddSpaceIn(lines) ?? `metadata.name is empty or no string: give the ${kind} a name`);
}

/**
 * Returns an error message for each label or annotation whose value is not a string. The API server rejects
 * those without naming the key.
 */
const nonStringMetadataErrors = (object: JsonObject): string[] =>
  ['labels', 'annotations'].flatMap((field) => {
    const marks = at(object, 'metadata', field);
    return Object.entries(isObject(marks) ? marks : {})
      .filter(([, value]) => typeof value !== 'string')
      .map(
        ([key, value]) =>
          `metadata.${field}: ${key} ${value === null ? 'has no value: give it one, or ""' : 'is no string: put its value in quotes'}`,
      );
  });

/**
 * True if any nested key begins with a special Unicode space. The parser reads such indentation as part of
 * the key.
 */
const hasIndentedKey = (value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  Object.entries(value).some(([key, child]) => ODD_SPACE.test(key) || hasIndentedKey(child));

function oddSpaceIn(lines: readonly string[]): string | undefined {
  for (const [index, line] of lines.entries()) {
    const code = ODD_SPACE.exec(line)?.[1]?.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
    if (code)
      return `line ${index + 1} has a no-break or other special space (U+${code}): replace it with a plain space`;
  }
  return undefined;
}
