/** Reads the Mysql that `history` or `restore` works on, from the cluster or from a saved manifest. */
import type { Mysql } from '../../api/mysql.ts';
import { KIND } from '../../api/object-names-labels-and-ports.ts';
import { CommandError, type Kubectl, Missing } from './kubectl.ts';

export interface Source {
  readonly mysql: Mysql;
  /** Runs kubectl in the Mysql's namespace, which for a deleted Mysql is the one in its manifest. */
  readonly kubectl: Kubectl;
  /** The file that describes the Mysql. It is set only if the Mysql is deleted. */
  readonly manifest?: string;
}

export async function readSource(
  kubectl: Kubectl,
  name: string,
  manifest: string | undefined,
): Promise<Source> {
  if (manifest !== undefined) return readDeleted(kubectl, name, manifest);
  try {
    return { kubectl, mysql: await kubectl.json<Mysql>('get', 'mysql', name) };
  } catch (cause) {
    if (!(cause instanceof Missing)) throw cause;
    throw new Missing(`${cause.message}. If it was deleted, pass its manifest with -f FILE`, { cause });
  }
}

async function readDeleted(client: Kubectl, name: string, manifest: string): Promise<Source> {
  if (manifest === '' || manifest === '-') throw new CommandError('-f takes the name of a file');
  // In this dry run, kubectl parses the YAML, fills in the namespace and prints a line per object.
  const dryRun = ['create', '--dry-run=client', '--validate=false', `--filename=${manifest}`];
  const lines = await client.text([...dryRun, '-o', 'jsonpath={@}{"\\n"}']);
  const [saved, other] = lines
    .split('\n')
    .filter(Boolean)
    .map((line): Mysql => JSON.parse(line))
    .filter(({ kind, metadata }) => kind === KIND && metadata?.name === name);
  if (!saved) throw new CommandError(`${manifest} has no Mysql named ${name}`);
  if (other) throw new CommandError(`${manifest} has several Mysqls named ${name}: keep only one`);
  if (!saved.spec?.backup?.store?.bucket)
    throw new CommandError(
      `${name} has no spec.backup.store.bucket in ${manifest}, so the location of its backups is unknown`,
    );
  const kubectl = client.inNamespace(saved.metadata.namespace);
  // Treating a live Mysql as deleted would miss the writes that are not archived yet.
  if (await kubectl.text(['get', 'mysql', name, '--ignore-not-found', '-o', 'name']))
    throw new CommandError(
      `-f is for a deleted Mysql, but ${name} exists in namespace ${saved.metadata.namespace}: leave out -f`,
    );
  // A saved status is out of date, but a restore still needs the size to which the volumes had grown.
  const storage = saved.status?.storage;
  return { kubectl, manifest, mysql: { ...saved, status: storage ? { storage } : {} } };
}
