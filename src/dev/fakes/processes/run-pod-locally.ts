/** Runs one pod as local processes, with its mounted files, containers, hooks and readiness probe. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { quantity } from '../../../kubernetes/quantity.ts';
import { programPath } from '../../paths.ts';
import {
  at,
  type ContainerExit,
  type Environments,
  type ExecRequest,
  type ExecRun,
  type JsonObject,
  type MountedFiles,
  nameOf,
  namespaceOf,
  objectsAt,
  type RunningContainers,
  type SidecarState,
  textAt,
  textsAt,
} from '../kubernetes/index.ts';
import { LOOPBACK_HOST, type PortRegistry } from './allocate-tcp-ports.ts';
import { Mount } from './atomic-config-mount.ts';
import { Container, killGroup, nextBackoff, spawnGuarded } from './container-process-group.ts';
import { optionsBefore, SMALL_BUFFERS } from './mysql-installation.ts';
import type { ProcessesOptions } from './runtime-options.ts';
import { Sidecar } from './supervise-sidecar.ts';

export interface PodOptions
  extends Pick<ProcessesOptions, 'installation' | 'folder' | 'resolve' | 'reach' | 'cgroups' | 'env'> {
  readonly pod: JsonObject;
  readonly address: string;
  readonly book: PortRegistry;
  /** The directory of the pod's data volume. `volume` is the UID of its claim. */
  readonly data: string;
  readonly volume: string;
  readonly environments: Environments;
  readonly files: () => MountedFiles;
  /** Resolves when all earlier pods on the same volume have stopped, so that this pod may start. */
  readonly isFree: Promise<unknown>;
  readonly changed: () => void;
  /** Called once all of the pod's processes have exited. */
  readonly gone: () => void;
}

/**
 * Maps each fixed mount path of a container to the environment variable that points scripts and programs to a
 * local directory instead.
 */
const MOUNT_VARIABLES: Readonly<Record<string, string>> = {
  '/etc/mysql-operator': 'CONFIG',
  '/etc/mysql-credentials': 'CREDENTIALS',
  '/etc/mysql-tls': 'TLS',
  '/etc/mysql-trust': 'TRUST',
  '/etc/mysql-pod': 'POD_INFO',
  '/etc/mysql-init-sql': 'INIT_SQL',
  '/etc/mysql-follow': 'FOLLOW_SECRET',
  '/etc/sink-headers': 'SINK_HEADERS',
  '/etc/dead-letter-headers': 'DEAD_LETTER_HEADERS',
  '/etc/backup-keys': 'BACKUP_KEYS',
  '/var/lib/mysql': 'VOLUME',
  '/var/run/mysqld': 'RUN',
  '/tmp': 'TMPDIR',
};
const PROGRAMS: Readonly<Record<string, string>> = {
  '/app/agent.cjs': programPath('agent'),
  '/app/backup.cjs': programPath('backup'),
  '/app/doorbell.cjs': programPath('doorbell'),
  '/app/pooler.cjs': programPath('pooler'),
  '/app/seed.cjs': programPath('seed'),
  '/app/source.cjs': programPath('source'),
};
/**
 * Returns false for a Node flag in a container's command that must be dropped locally. `--jitless` disables
 * WebAssembly, which Node needs to run TypeScript.
 *
 * Legacy (pods of f6f5b4c): Their poolers and sources have a `--scavenger-…` flag that Node 26 rejects.
 */
const worksOnThisNode = (arg: string): boolean => arg !== '--jitless' && !arg.startsWith('--scavenger-');
/**
 * The memory to which a server sizes itself if its Mysql sets no limit. Three such servers fit on a laptop.
 */
const DEFAULT_MEMORY_BYTES = 512 * 2 ** 20;
/** The number of characters that are kept from the end of each container's log. */
const MAX_LOG_CHARS = 1_000_000;
/** The number of characters from the end of a container's log that serve as its termination message. */
const LOG_TAIL_CHARS = 2_048;

/** Returns the bytes for which a server in these containers sizes itself. Nothing enforces this limit. */
function memoryLimitOf(containers: readonly JsonObject[]): number {
  const limits = containers.map((one) => quantity(`${at(one, 'resources', 'limits', 'memory')}`) ?? 0);
  return Math.ceil(Math.max(0, ...limits)) || DEFAULT_MEMORY_BYTES;
}

export class PodProcesses implements RunningContainers {
  readonly volume: string;
  ready = false;
  failure: string | undefined;
  readonly ended: ContainerExit[] | undefined;
  readonly #options: PodOptions;
  /** The options that precede the shared my.cnf. Like a pod's copy of that file, they outlive a restart. */
  readonly #serverOptions: readonly string[];
  readonly #mounts = new Map<string, Mount>();
  readonly #logs = new Map<string, string>();
  readonly #terminating = new AbortController();
  /** Resolves when the pod's main containers have exited and will not be restarted. */
  readonly over: Promise<void>;
  #isGone = false;
  #cleared: Promise<void> | undefined;
  #container: Container | undefined;
  readonly #sidecars = new Map<string, Sidecar>();
  readonly #prepared = Promise.withResolvers<void>();
  /**
   * The local `host:port` that forwards to the primary's Service. It is set only in the pods that must
   * follow that Service through a failover or a sleep: those of doorbells, poolers, sources and undos.
   */
  #primary: string | undefined;
  /** The processes that `kubectl exec` is running in this pod. */
  readonly #execs = new Set<ChildProcess>();

  constructor(options: PodOptions) {
    this.#options = options;
    this.volume = options.volume;
    this.#serverOptions = optionsBefore(`${options.files().config?.['my.cnf'] ?? ''}`, options.installation);
    if (textAt(options.pod, 'spec', 'restartPolicy') === 'Never') this.ended = [];
    this.refresh();
    this.over = (this.ended ? this.#runToCompletion(this.ended) : this.#serve()).catch((error: unknown) => {
      if (this.#terminating.signal.aborted) return;
      this.failure = String(error);
      options.changed();
    });
    this.#terminating.signal.addEventListener('abort', () => this.#prepared.resolve());
  }

  isOf(namespace: string, name: string): boolean {
    return namespaceOf(this.#options.pod) === namespace && nameOf(this.#options.pod) === name;
  }

  logOf(container: string): string {
    return this.#logs.get(container) ?? '';
  }

  /**
   * Starts a command for `kubectl exec`. Returns undefined if the container does not exist or is not running.
   */
  exec({ container: name, command, tty }: ExecRequest): ExecRun | undefined {
    const containers = objectsAt(this.#options.pod, 'spec', 'containers');
    const container = name ? containers.find((one) => textAt(one, 'name') === name) : containers[0];
    const isRunning = this.#sidecars.get(name ?? '')?.isRunning ?? this.#container?.running;
    if (!container || !isRunning) return undefined;
    // Translate container paths to local ones, including those in options such as --socket=/var/run/….
    const whole = command.map((part, index) =>
      index === 0 && part === 'node'
        ? process.execPath
        : part.replace(
            /^(--[\w-]+=)?(\/.*)$/s,
            (_, option = '', path) => option + this.#localPath(container, path),
          ),
    );
    // Put the MySQL programs on the PATH, as they are in the image.
    const folder = dirname(this.#options.installation.mysqld);
    const PATH = folder === '.' ? process.env.PATH : `${folder}:${process.env.PATH}`;
    const quoted = whole.map((part) => `'${part.replaceAll("'", "'\\''")}'`).join(' ');
    // `script` provides the terminal, and waits for all of its child processes. Run it under an extra shell,
    // or it would inherit the watchdog process that `spawnGuarded` starts and wait for that forever.
    const onTerminal = ['sh', '-c', 'script -qec "$0" /dev/null; exit', quoted];
    const env = { ...this.#environment(container), PATH, TERM: process.env.TERM };
    const child = spawnGuarded(tty ? onTerminal : whole, env, { stdin: 'pipe' });
    const { stdin, stdout, stderr } = child;
    if (!stdin || !stdout || !stderr) throw new Error('the exec process has no standard streams');
    this.#execs.add(child);
    const ended = once(child, 'close').then(([code]) => {
      this.#execs.delete(child);
      return (code as number | null) ?? 137;
    });
    return { stdin, stdout, stderr, ended, kill: () => killGroup(child) };
  }

  /**
   * Runs a sidecar if its command is one of the operator's programs. Other sidecars are skipped, because
   * their programs are not on this machine.
   */
  runSidecar(name: string, image: string | undefined): SidecarState | undefined {
    const { pod, changed } = this.#options;
    const container = objectsAt(pod, 'spec', 'containers').find((one) => one.name === name);
    const command = textsAt(container, 'command');
    if (!container || !command.some((part) => Object.hasOwn(PROGRAMS, part))) return undefined;
    const sidecar =
      this.#sidecars.get(name) ??
      new Sidecar({
        isPrepared: this.#prepared.promise,
        start: () => this.#run(container, command),
        logTail: () => this.logOf(name).slice(-LOG_TAIL_CHARS),
        graceSeconds: this.#grace,
        changed,
      });
    this.#sidecars.set(name, sidecar);
    if (!this.#terminating.signal.aborted) sidecar.runFrom(image);
    return sidecar;
  }

  refresh(): void {
    for (const [volume, files] of Object.entries(this.#options.files())) {
      const known = this.#mounts.get(volume) ?? new Mount(join(this.#options.folder, volume));
      this.#mounts.set(volume, known);
      known.update(
        Object.fromEntries(
          Object.entries(files).map(([name, content]) => [name, this.#localized(name, content)]),
        ),
      );
    }
  }

  stop(): boolean {
    if (!this.#terminating.signal.aborted) void this.end();
    return this.#isGone;
  }

  vanish(): void {
    this.#terminating.abort();
    void Promise.all([this.#container?.kill(), this.#endSidecars(0)]).then(() => this.#clear());
  }

  /**
   * Terminates all containers in parallel, as the kubelet does: the preStop hook, SIGTERM, and SIGKILL after
   * the grace period. If `hasHook` is false, the hook is skipped, so a primary does not hand over its role.
   */
  async end({ hasHook = true, seconds = this.#grace } = {}): Promise<void> {
    this.#terminating.abort();
    const { pod } = this.#options;
    const [first, ...others] = objectsAt(pod, 'spec', 'containers');
    const running = this.#container;
    const runHook = async (container: JsonObject = {}): Promise<void> => {
      const command = textsAt(container, 'lifecycle', 'preStop', 'exec', 'command');
      if (!hasHook || command.length === 0 || !running?.running) return;
      const hook = this.#run(container, command);
      await Promise.race([hook.ended, pause(seconds * 1_000, undefined, { ref: false })]);
      await hook.kill();
    };
    await Promise.all([
      runHook(first).then(() => running?.stop(seconds)),
      ...[...this.#sidecars].map(([name, sidecar]) =>
        runHook(others.find((one) => one.name === name)).then(() => sidecar.end(seconds)),
      ),
    ]);
    await this.#clear();
  }

  #endSidecars(seconds: number): Promise<unknown> {
    return Promise.all([...this.#sidecars.values()].map((sidecar) => sidecar.end(seconds)));
  }

  get #cgroup() {
    return this.#options.cgroups?.[nameOf(this.#options.pod)];
  }

  get #grace(): number {
    return Number(at(this.#options.pod, 'spec', 'terminationGracePeriodSeconds') ?? 30);
  }

  /**
   * Releases the pod's directory and ports after its containers have exited. Repeated calls share one
   * cleanup.
   */
  #clear(): Promise<void> {
    this.#cleared ??= this.#removeAll();
    return this.#cleared;
  }

  async #removeAll(): Promise<void> {
    await this.over;
    for (const child of this.#execs) killGroup(child);
    this.#isGone = true;
    rmSync(this.#options.folder, { recursive: true, force: true });
    this.#options.book.forget(this.#options.address);
    this.#options.gone();
    this.#options.changed();
  }

  /**
   * Runs the first container of a long-running pod, and restarts it with backoff until the pod is deleted.
   */
  async #serve(): Promise<void> {
    const { signal } = this.#terminating;
    const [container = {}] = objectsAt(this.#options.pod, 'spec', 'containers');
    for (let backoff = nextBackoff(0); !signal.aborted; backoff = nextBackoff(backoff)) {
      await this.#prepare([container]);
      this.#prepared.resolve();
      if (signal.aborted) return;
      const running = this.#run(container, textsAt(container, 'command'));
      this.#container = running;
      this.failure = undefined;
      const probing = this.#probe(container, running);
      const code = await running.ended;
      await probing;
      if (signal.aborted) return;
      this.ready = false;
      const lastWords =
        container.terminationMessagePolicy === 'FallbackToLogsOnError' &&
        this.logOf(String(container.name)).slice(-LOG_TAIL_CHARS);
      this.failure = (await this.#terminationMessage()) || lastWords || `it ended with ${code ?? 'a signal'}`;
      this.#options.changed();
      await pause(backoff, undefined, { signal, ref: false }).catch(() => undefined);
    }
  }

  /**
   * Runs a Job's pod and appends each container's exit to `ended`. The init containers run in sequence, and
   * then the main containers in parallel. If an init container fails, no later container starts.
   */
  async #runToCompletion(ended: ContainerExit[]): Promise<void> {
    const { pod, changed } = this.#options;
    this.ready = true;
    const inits = objectsAt(pod, 'spec', 'initContainers').map((container) => [container]);
    for (const containers of [...inits, objectsAt(pod, 'spec', 'containers')]) {
      await this.#prepare(containers);
      if (this.#terminating.signal.aborted) return;
      const running = containers.map((container) => this.#run(container, textsAt(container, 'command')));
      this.#container = running[0];
      // The other containers serve the first, and normally exit when it has finished. If the pod is deleted
      // before the first has connected to them, they would keep waiting, so kill them.
      void running[0]?.ended.then(() => {
        if (this.#terminating.signal.aborted) for (const one of running.slice(1)) void one.kill();
      });
      const codes = await Promise.all(running.map(async (one) => (await one.ended) ?? 137));
      if (this.#terminating.signal.aborted) return;
      const message = await this.#terminationMessage();
      ended.push(
        ...codes.map((exitCode, index) => ({ exitCode, message: index ? '' : message, at: Date.now() })),
      );
      changed();
      if (codes.some((code) => code !== 0)) return;
    }
  }

  /**
   * Runs the readiness probe while the container runs. It uses the startup probe's period until the first
   * success, and the readiness probe's afterwards.
   */
  async #probe(container: JsonObject, running: Container): Promise<void> {
    const periodOf = (probe: string) => Number(at(container, probe, 'periodSeconds') ?? 10) * 1_000;
    const command = textsAt(container, 'readinessProbe', 'exec', 'command');
    for (let wasReady = false; running.running;) {
      const isReady =
        command.length > 0
          ? (await this.#run(container, command).ended) === 0
          : await this.#passesHttpProbe();
      if (isReady !== this.ready && running.running) {
        this.ready = isReady;
        this.#options.changed();
      }
      wasReady ||= isReady;
      const period = periodOf(wasReady ? 'readinessProbe' : 'startupProbe');
      await Promise.race([running.ended, pause(period, undefined, { ref: false })]);
    }
  }

  #passesHttpProbe(): Promise<boolean> {
    const { book, address } = this.#options;
    return fetch(`http://${LOOPBACK_HOST}:${book.of(address).progress}/`, {
      method: 'HEAD',
      signal: AbortSignal.timeout(5_000),
    }).then(
      ({ ok }) => ok,
      () => false,
    );
  }

  /**
   * Waits until the volume is free, and then sets up the ports, directories and files that a starting
   * container expects.
   */
  async #prepare(containers: readonly JsonObject[]): Promise<void> {
    const { folder, address, book, isFree, environments, reach } = this.#options;
    await isFree;
    const { doorbell, pooler, source, undo } = environments;
    const [service, namespace] = (doorbell ?? pooler ?? source ?? undo)?.PRIMARY?.split('.') ?? [];
    if (service && namespace && reach) this.#primary = `${LOOPBACK_HOST}:${await reach(namespace, service)}`;
    if (!this.#container) await book.assign(address);
    for (const name of ['run', 'tmp']) await mkdir(join(folder, name), { recursive: true });
    await rm(join(folder, 'run', 'shared.cnf.new'), { force: true });
    await mkdir(join(folder, 'cgroup'), { recursive: true });
    await writeFile(join(folder, 'cgroup', 'memory.max'), `${memoryLimitOf(containers)}`);
    await writeFile(join(folder, 'termination-log'), '');
  }

  #terminationMessage(): Promise<string> {
    return readFile(join(this.#options.folder, 'termination-log'), 'utf8');
  }

  #run(container: JsonObject, command: readonly string[]): Container {
    const name = textAt(container, 'name') ?? '';
    const [program = '', ...args] = command;
    return new Container({
      command: [
        program === 'node' ? process.execPath : program,
        ...args.filter(worksOnThisNode).map((arg) => this.#localPath(container, arg)),
      ],
      env: this.#environment(container),
      cgroup: name === 'mysqld' ? this.#cgroup?.processes : undefined,
      log: (text) => void this.#logs.set(name, ((this.#logs.get(name) ?? '') + text).slice(-MAX_LOG_CHARS)),
    });
  }

  #environment(container: JsonObject): NodeJS.ProcessEnv {
    const { folder, address, book, environments, installation, resolve, env } = this.#options;
    const ports = book.of(address);
    const given = Object.entries(environments[textAt(container, 'name') ?? ''] ?? {});
    const places = objectsAt(container, 'volumeMounts').flatMap((mount) => {
      const path = textAt(mount, 'mountPath') ?? '';
      const variable = MOUNT_VARIABLES[path];
      return variable ? [[variable, this.#localPath(container, path)]] : [];
    });
    return {
      PATH: process.env.PATH,
      // Without the compile cache, every agent would strip the types from its TypeScript source again.
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      ...Object.fromEntries(given.map(([name, value]) => [name, resolve(value)])),
      ...Object.fromEntries(places),
      POD_IP: LOOPBACK_HOST,
      HOST_NAME: LOOPBACK_HOST,
      SQL_PORT: `${ports.sql}`,
      XCOM_PORT: `${ports.group}`,
      PROGRESS_HOST: LOOPBACK_HOST,
      PROGRESS_PORT: `${ports.progress}`,
      ...(this.#primary && {
        PRIMARY: this.#primary,
        LISTEN_HOST: LOOPBACK_HOST,
        STATUS_PORT: `${ports.progress}`,
      }),
      MYSQLD: installation.mysqld,
      MYSQL: installation.mysql,
      MYSQLD_INIT_OPTIONS: installation.options.map((option) => `--${option}`).join(' '),
      EXTRA_CONFIG: [
        ...this.#serverOptions,
        ...(this.#cgroup ? [] : SMALL_BUFFERS),
        `bind_address=${LOOPBACK_HOST}`,
      ].join('\n'),
      CGROUP: this.#cgroup?.mount ?? join(folder, 'cgroup'),
      TERMINATION_LOG: join(folder, 'termination-log'),
      ...env(textAt(container, 'name') ?? ''),
    };
  }

  /** Translates a path inside a container to the corresponding local path. */
  #localPath(container: JsonObject, path: string): string {
    const mount = objectsAt(container, 'volumeMounts').find((one) => {
      const within = textAt(one, 'mountPath') ?? '';
      return path === within || path.startsWith(`${within}/`);
    });
    if (!mount) return PROGRAMS[path] ?? path;
    const volume = textAt(mount, 'name') ?? '';
    const folder = volume === 'data' ? this.#options.data : join(this.#options.folder, volume);
    return folder + path.slice((textAt(mount, 'mountPath') ?? '').length);
  }

  /**
   * Returns a mounted file's content. In `*-url` files, which name the receivers of a pod's events, cluster
   * DNS names are replaced with local addresses.
   */
  #localized(name: string, content: Buffer): string | Buffer {
    return name.endsWith('-url') ? this.#options.resolve(content.toString()) : content;
  }
}
