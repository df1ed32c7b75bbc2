/** The memory of a container: a cgroup with a limit. The kernel kills processes in it that need more. */
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const ROOT = '/sys/fs/cgroup';
/** Version 1 has a tree of its own for memory. */
const V1 = existsSync(join(ROOT, 'memory/memory.limit_in_bytes'));
const MIB = 2 ** 20;

export class Cgroup implements Disposable {
  /** What the container finds at /sys/fs/cgroup. */
  readonly mount: string;
  readonly #folder: string;

  /** `limit` in MiB. */
  constructor(limit: number) {
    const name = `pod-${randomUUID()}`;
    this.#folder = join(ROOT, V1 ? 'memory' : '', name);
    this.mount = V1 ? join(tmpdir(), name) : this.#folder;
    mkdirSync(this.#folder);
    if (V1) mkdirSync(this.mount);
    if (V1) symlinkSync(this.#folder, join(this.mount, 'memory'));
    this.setLimit(limit);
  }

  /** `limit` in MiB. */
  setLimit(limit: number): void {
    writeFileSync(join(this.#folder, V1 ? 'memory.limit_in_bytes' : 'memory.max'), `${limit * MIB}`);
  }

  /** A process that writes its pid into this file moves into the cgroup. */
  get processes(): string {
    return join(this.#folder, 'cgroup.procs');
  }

  /** MiB that the kernel cannot take back: everything but the cache of files. */
  get resident(): number {
    return Math.round(this.#number('memory.stat', V1 ? 'total_rss' : 'anon') / MIB);
  }

  /** How many processes the kernel has killed here. */
  get killed(): number {
    return this.#number(V1 ? 'memory.oom_control' : 'memory.events', 'oom_kill');
  }

  #number(file: string, key: string): number {
    const text = readFileSync(join(this.#folder, file), 'utf8');
    return Number(new RegExp(`^${key} (\\d+)$`, 'm').exec(text)?.[1]);
  }

  /** All of its processes must have ended. */
  [Symbol.dispose](): void {
    rmdirSync(this.#folder);
    if (V1) rmSync(this.mount, { recursive: true });
  }
}

/** MiB of a member's limit that its agent has, and how the server's container is told so. */
export const AGENT_MIB = 64;
export const AGENT_SHARE: NodeJS.ProcessEnv = { MYSQL_AGENT_MEMORY: `${AGENT_MIB * MIB}` };

/** For `skip`: the reason why no memory can be limited here, or false. */
export const noCgroup: string | false = (() => {
  try {
    using group = new Cgroup(1);
    return group.killed >= 0 ? false : 'the kernel does not count what it kills in a cgroup';
  } catch (error) {
    return `no cgroup with a memory limit can be made here: ${error instanceof Error ? error.message : error}`;
  }
})();
