import { dirname } from 'node:path';

/**
 * Maps each folder of `src` to the folders that it may import. A row also covers the subfolders that have no
 * row of their own, and `x/*` means `x` and all rows below it. Every folder may import `errors.ts` and
 * `util`, and tests may import anything.
 */
export const MAY_IMPORT: Readonly<Record<string, string>> = {
  util: '',
  api: '',
  kubernetes: 'api',
  mysql: 'api',
  runtime: 'api kubernetes',
  doorbell: 'api runtime',
  watcher: 'api kubernetes runtime',
  'private-server': 'mysql',

  'event-source/values': 'mysql',
  'event-source/log': 'api mysql',
  'event-source/delivery': 'event-source/values',
  'event-source/backfill': 'api mysql event-source/values event-source/log',
  'event-source': 'api kubernetes mysql runtime event-source/*',

  'pooler/protocol': '',
  'pooler/session': 'api mysql pooler/protocol',
  'pooler/pool': 'api',
  pooler: 'api mysql doorbell pooler/*',

  'agent/tasks': 'api mysql',
  'agent/adapters': 'api kubernetes mysql runtime agent/tasks',
  agent: 'agent/*',

  'backup/store': '',
  'backup/status': 'api kubernetes mysql backup/repository',
  'backup/repository': 'api mysql backup/store',
  'backup/job': 'api mysql backup/store backup/status backup/repository',
  'backup/full': 'api mysql backup/store backup/status backup/repository backup/job backup/restore',
  'backup/compare': 'api mysql private-server backup/status backup/job backup/full backup/restore',
  'backup/restore': 'api mysql backup/store backup/status backup/repository backup/job',
  'backup/archiver':
    'api kubernetes mysql runtime backup/store backup/status backup/repository backup/restore',
  'backup/history': 'api mysql backup/store backup/repository backup/job backup/full backup/archiver',

  'seed/copy': 'mysql',
  'seed/preflight': 'api mysql',
  seed: 'mysql private-server backup/store backup/repository backup/status backup/job seed/*',
  undo: 'api mysql private-server backup/store backup/job backup/full backup/restore backup/history',

  'controller/desired': 'api kubernetes mysql backup/status backup/repository',
  'controller/observe': 'api kubernetes mysql runtime controller/desired',
  'controller/facts': 'api kubernetes mysql backup/status controller/desired controller/observe',
  'controller/actions': 'api kubernetes mysql',
  'controller/decide': 'api kubernetes mysql controller/desired controller/facts controller/actions',
  'controller/apply': 'api mysql controller/observe controller/actions controller/decide',
  'controller/report': 'api kubernetes mysql controller/facts controller/decide',
  'controller/resync': 'api kubernetes runtime',
  'controller/tenants':
    'api kubernetes mysql runtime controller/desired controller/observe controller/facts controller/decide controller/apply controller/resync',
  'controller/sources': 'api kubernetes mysql runtime controller/desired controller/facts',
  controller: 'api kubernetes mysql runtime controller/*',

  plugin: 'api kubernetes mysql backup/status controller/desired',
  '../functions':
    'api kubernetes mysql runtime doorbell watcher event-source pooler/* private-server seed/* undo agent/* backup/* controller/*',

  // The folders below are for development, and are never part of the operator's image.
  'dev/paths.ts': '',
  'dev/fakes/kubernetes': 'kubernetes',
  'dev/fakes/store': '',
  'dev/fakes': 'api kubernetes mysql runtime agent/tasks backup/* dev/paths.ts dev/fakes/*',
  'dev/local': 'api kubernetes mysql runtime backup/* controller/* dev/paths.ts dev/fakes/*',
  tools: 'api kubernetes mysql runtime dev/fakes/*',
};

/** The folders whose code uses no files, network or processes. */
export const PURE = [
  'util',
  'agent/tasks',
  'event-source/values',
  'event-source/log',
  'event-source/delivery',
  'pooler/protocol',
  'pooler/session',
  'pooler/pool',
  'controller/desired',
  'controller/facts',
  'controller/decide',
  'controller/report',
];

/**
 * Returns the folder whose import rules apply to a path. For a file in controller/features, that is the
 * reconcile stage at the start of its name.
 */
export function layerOf(path: string): string {
  // In src/controller, a legacy/ subfolder has the same import rules as its parent folder.
  if (/^controller\/.*\/legacy\//.test(path)) return layerOf(path.replace('/legacy/', '/'));
  const [, stage] =
    /^controller\/features\/[\w-]+\/(desired|observe|facts|decide|report)[-.]/.exec(path) ?? [];
  return stage ? `controller/${stage}` : dirname(path);
}
