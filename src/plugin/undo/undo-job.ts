/**
 * Creates the Job of an undo or attaches to it, and deletes it unless it is changing rows. The user may lack
 * the permission to read Jobs, so only the pods and the outcome of a `create` tell about it.
 */
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { controllerOf, type Live, type Named } from '../../api/kubernetes-object.ts';
import { AlreadyExists, Forbidden, type Kubectl, Missing } from '../client/kubectl.ts';
import { createJob, deleteJob } from '../job/create-and-delete.ts';
import { podsOf, stateOf, waitForStart } from '../job/wait-for-pod.ts';
import { CONTAINER } from './build-job.ts';
import { hasEnded, type UndoLog } from './parse-job-log.ts';
import { isLost, PodLost, UndoPod } from './undo-pod.ts';

interface RunningPod {
  readonly jobUid: string;
  readonly log: UndoLog;
}

export class UndoJob {
  readonly name: string;
  readonly #kubectl: Kubectl;
  readonly #manifest: Named<Job>;
  #uid = '';
  /** False if the API server has refused to create the Job. Any other failure leaves that open. */
  #mayExist = true;
  /** True if this command has created the Job. */
  #isOwn = false;

  constructor(kubectl: Kubectl, manifest: Named<Job>) {
    this.name = manifest.metadata.name;
    this.#kubectl = kubectl;
    this.#manifest = manifest;
  }

  /** Resolves with true if it has attached to a running Job. One that has ended or failed is replaced. */
  async start(signal: AbortSignal): Promise<boolean> {
    try {
      await this.#create();
      return false;
    } catch (error) {
      this.#mayExist = !(error instanceof Forbidden);
      if (!(error instanceof AlreadyExists)) throw error;
    }
    const [running] = await this.#runningPods();
    signal.throwIfAborted();
    if (running && !running.log.failure) {
      this.#uid = running.jobUid;
      return true;
    }
    await deleteJob(this.#kubectl, this.name);
    await this.#create();
    return false;
  }

  /** Waits until the Job has a pod that has started, and is neither evicted nor deleted. */
  async pod(signal: AbortSignal): Promise<UndoPod> {
    const job = { name: this.name, uid: this.#uid, work: 'the undo' };
    const { metadata } = await waitForStart(this.#kubectl, job, signal, async (pods) => {
      const pod = pods.find((one) => !isLost(one));
      if (pod || (await this.#exists())) return pod;
      throw new Missing(`the Job ${this.name} was deleted`);
    });
    return new UndoPod(this.#kubectl, metadata.name);
  }

  /**
   * Deletes the Job, unless another command is using it: one that has answered its plan, or has replaced it.
   * Resolves with true if the Job stays.
   */
  async release(): Promise<boolean> {
    if (!this.#mayExist) return false;
    const isInUse = await this.#runningPods().then(
      (pods) => pods.some(({ jobUid, log }) => !hasEnded(log) && (log.isAnswered || this.#isOther(jobUid))),
      () => !this.#isOwn,
    );
    if (!isInUse) await deleteJob(this.#kubectl, this.name);
    return isInUse;
  }

  #isOther(jobUid: string): boolean {
    return this.#uid !== '' && jobUid !== this.#uid;
  }

  async #create(): Promise<void> {
    this.#uid = await createJob(this.#kubectl, this.#manifest);
    this.#isOwn = true;
  }

  /** Only a dry run that succeeds shows that the Job is gone. A quota can refuse it for another reason. */
  #exists(): Promise<boolean> {
    return createJob(this.#kubectl, this.#manifest, '--dry-run=server').then(
      () => false,
      () => true,
    );
  }

  /** Returns the pods whose program runs or has yet to start. */
  async #runningPods(): Promise<readonly RunningPod[]> {
    const pods = (await podsOf(this.#kubectl, this.name)).filter(mayRun);
    const read = async (pod: Live<Pod>): Promise<RunningPod[]> => {
      try {
        const log = await new UndoPod(this.#kubectl, pod.metadata.name).read();
        return [{ jobUid: controllerOf(pod)?.uid ?? '', log }];
      } catch (error) {
        if (error instanceof PodLost) return [];
        throw error;
      }
    };
    return (await Promise.all(pods.map(read))).flat();
  }
}

const mayRun = (pod: Pod): boolean =>
  !isLost(pod) && pod.status?.phase !== 'Failed' && !stateOf(pod, CONTAINER).terminated;
