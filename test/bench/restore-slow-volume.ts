/** Gives a pod a block device of its own, on which a cgroup limits the requests of the pod's scripts. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Pod } from '../mysqld/support/pod.ts';
import { noLoopDevices } from '../mysqld/support/stalling-volume.ts';
import { missing } from '../support/requires.ts';

const BLKIO = '/sys/fs/cgroup/blkio';
const VOLUME_BYTES = 32 * 2 ** 30;

/** The reason why this machine cannot limit a device, or false if it can. */
export const noThrottle: string | false =
  noLoopDevices || (!existsSync(BLKIO) && missing('the blkio controller of cgroup v1'));

export class SlowVolume implements Disposable {
  readonly #path: string;
  readonly #device: string;
  readonly #cgroup = join(BLKIO, `pod-${randomUUID()}`);

  /** Mounts the device on the pod's empty volume. Reads and writes each get `iops` requests a second. */
  constructor(pod: Pod, iops: number) {
    this.#path = join(pod.folder, 'volume');
    const image = `${this.#path}.img`;
    writeFileSync(image, '');
    truncateSync(image, VOLUME_BYTES);
    execFileSync('mkfs.ext4', ['-qF', image]);
    execFileSync('mount', ['-o', 'loop,noinit_itable', image, this.#path]);
    this.#device = execFileSync('mountpoint', ['-d', this.#path], { encoding: 'utf8' }).trim();
    mkdirSync(this.#cgroup);
    for (const kind of ['read', 'write'])
      writeFileSync(join(this.#cgroup, `blkio.throttle.${kind}_iops_device`), `${this.#device} ${iops}`);
    pod.launcher = ['sh', '-c', 'echo $$ >"$0"; exec "$@"', join(this.#cgroup, 'cgroup.procs')];
  }

  /** The requests that the device has completed, and the megabytes that it has written. */
  get counts(): { readonly reads: number; readonly writes: number; readonly writtenMB: number } {
    const fields = readFileSync(`/sys/dev/block/${this.#device}/stat`, 'utf8')
      .trim()
      .split(/\s+/)
      .map(Number);
    return { reads: fields[0] ?? 0, writes: fields[4] ?? 0, writtenMB: ((fields[6] ?? 0) * 512) / 1e6 };
  }

  /** The pod's processes must have ended. */
  [Symbol.dispose](): void {
    execFileSync('umount', ['--lazy', this.#path]);
    rmSync(`${this.#path}.img`);
    rmdirSync(this.#cgroup);
  }
}
