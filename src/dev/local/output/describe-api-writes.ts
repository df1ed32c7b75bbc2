/** Describes a write to the API server, for the output of `npm start`. */

import { LABEL } from '../../../api/object-names-labels-and-ports.ts';
import type { Request } from '../../../kubernetes/request.ts';
import { type JsonObject, textAt } from '../../fakes/kubernetes/index.ts';

export interface Write {
  /** The object that was written, such as `Service default/mysql-sample-read`. */
  readonly object: string;
  /** What was done to the object, such as `applied`, `status applied` or `created`. */
  readonly verb: string;
}

const VERBS = { POST: 'created', PATCH: 'patched', DELETE: 'deleted' } as const;
const PATH =
  /^\/apis?\/(?:[^/]+\/)?v[^/]+\/namespaces\/(?<namespace>[^/]+)\/(?<plural>[^/]+)(?:\/(?<named>[^/]+))?(?:\/(?<part>[^/]+))?$/;

/** Describes the write that a request makes, or returns undefined if the request is a read. */
export function describeApiWrite({ method, path, body, contentType }: Request): Write | undefined {
  if (method === 'GET') return undefined;
  const { namespace, plural = path, named, part } = PATH.exec(path)?.groups ?? {};
  // The body of a DELETE request holds DeleteOptions, not the object.
  const sent = method === 'DELETE' ? undefined : (body as JsonObject | undefined);
  const kind = textAt(sent, 'kind') ?? plural;
  if (kind === 'Event') {
    const subject = `Event ${namespace}/${textAt(sent, 'regarding', 'name')}`;
    return { object: subject, verb: `${textAt(sent, 'type')} ${textAt(sent, 'reason')}` };
  }
  const verb = contentType === 'application/apply-patch+yaml' ? 'applied' : VERBS[method];
  const role = kind === 'Pod' ? textAt(sent, 'metadata', 'labels', LABEL.role) : undefined;
  return {
    object: `${kind} ${namespace}/${named ?? textAt(sent, 'metadata', 'name')}`,
    verb: `${part ? `${part} ` : ''}${verb}${role ? `: ${role}` : ''}`,
  };
}
