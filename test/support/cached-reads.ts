/**
 * Caches Kubernetes API reads in tests. Most reads of a reconcile repeat those of the previous one, and
 * answering them takes much of a test's time.
 */
import { parseRoute } from '../../src/dev/fakes/kubernetes/api/parse-resource-path.ts';
import type { Api } from '../../src/dev/fakes/kubernetes/index.ts';
import type { Send } from '../../src/kubernetes/request.ts';

/** Repeats the last response or error for a GET, until an object of that kind or a CRD is written. */
export function withCachedReads(send: Send, api: Api): Send {
  const byPlural = new Map<string | undefined, Map<string, Promise<unknown>>>();
  const plurals = new Map<string, string | undefined>();
  api.onChange(({ stored }) => {
    const [plural] = stored.resource.split('.');
    if (plural === 'customresourcedefinitions') byPlural.clear();
    else byPlural.delete(plural);
  });
  return async (request, signal) => {
    if (request.method !== 'GET') return send(request, signal);
    const plural = plurals.get(request.path) ?? parseRoute(request.path)?.plural;
    plurals.set(request.path, plural);
    const answers = byPlural.get(plural) ?? new Map<string, Promise<unknown>>();
    byPlural.set(plural, answers);
    const key = `${request.path} ${JSON.stringify(request.query ?? {})}`;
    const answer = answers.get(key) ?? send(request, signal);
    answers.set(key, answer);
    return await answer;
  };
}
