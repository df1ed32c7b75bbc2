/** Generates the list of watched resources in the manifest of the ApiServerSource. */
import { stringify } from 'yaml';
import { apiVersionOf } from '../../kubernetes/resource-paths.ts';
import { WATCHED_RESOURCES } from '../../runtime/event/watched-resources.ts';

const BEGIN =
  '    # Generated from src/runtime/event/watched-resources.ts by `npm run generate`: do not edit.\n';
const END = '    # The generated entries end here.\n';

/** Returns the text of the manifest with the current entries between its two marker comments. */
export function withWatchedResources(manifest: string): string {
  const [begin, end] = [manifest.indexOf(BEGIN), manifest.indexOf(END)];
  if (begin < 0 || end < begin)
    throw new Error(`restore these lines in the ApiServerSource's spec.resources:\n${BEGIN}${END}`);
  const resources = WATCHED_RESOURCES.map(({ kind, matchLabels }) => ({
    apiVersion: apiVersionOf(kind),
    kind,
    selector: matchLabels && { matchLabels },
  }));
  const entries = stringify(resources, { aliasDuplicateObjects: false }).replace(/^(?=.)/gm, '    ');
  return manifest.slice(0, begin) + BEGIN + entries + manifest.slice(end);
}
