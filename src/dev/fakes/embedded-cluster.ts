/**
 * Assembles the embedded cluster: a fake Kubernetes with this project's CRDs, and a simulated MySQL server in
 * each member's pod.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { CRD, DATABASE_CRD, SOURCE_CRD } from '../paths.ts';
import { SimulatedAgentManager } from './agent/index.ts';
import { Buckets, JobPodRuntime } from './backup/index.ts';
import {
  copy,
  earliest,
  type JsonObject,
  KubernetesCluster,
  type KubernetesOptions,
  parseManifest,
  type Runtime,
} from './kubernetes/index.ts';
import { MemberPodRuntime } from './member-pod-runtime.ts';
import { GroupModel, type ModelOptions, SimulatedMembersClient } from './mysql/index.ts';
import { ModelledClients } from './mysql-clients-and-doorbell.ts';

export interface EmbeddedOptions
  extends Omit<KubernetesOptions, 'runtime'>,
    Pick<ModelOptions, 'speed' | 'cloneThreshold' | 'volumes'> {
  /** Where backups are kept. Default: in memory. */
  readonly buckets?: Buckets;
  /** A runtime that runs pods as real processes. It takes precedence over the simulation. */
  readonly processes?: Runtime;
}

/** The parsed CRDs, which are cached because tests create thousands of clusters. */
let crd: readonly JsonObject[] | undefined;

export class EmbeddedCluster extends KubernetesCluster {
  readonly model: GroupModel;
  readonly jobs: JobPodRuntime;
  readonly buckets: Buckets;
  readonly members: SimulatedMembersClient;
  readonly clients: ModelledClients;
  readonly agents: SimulatedAgentManager;
  readonly #clock: () => Date;

  constructor(options: EmbeddedOptions = {}) {
    const { clock = () => new Date(), uid = randomUUID } = options;
    const model = new GroupModel({ ...options, uuid: uid, now: clock().getTime() });
    const { buckets = new Buckets(), processes } = options;
    const jobs = new JobPodRuntime({ ...options, model, buckets });
    const clients = new ModelledClients(model, () => this.api);
    const agents = new SimulatedAgentManager(model, () => this.api);
    super({
      ...options,
      clock,
      runtime: combineRuntimes(
        ...(processes ? [processes] : []),
        new MemberPodRuntime(model, agents),
        clients,
        jobs,
      ),
    });
    this.model = model;
    this.jobs = jobs;
    this.buckets = buckets;
    this.members = new SimulatedMembersClient(model);
    this.clients = clients;
    this.agents = agents;
    agents.watchMounts();
    this.#clock = clock;
  }

  /**
   * The time of the next scheduled work of a controller or MySQL server, or undefined if there is none. The
   * agents' main loops are excluded, because they always have another iteration scheduled.
   */
  override get nextDue(): number | undefined {
    return earliest(super.nextDue, this.model.nextDue);
  }

  /**
   * Runs all work of the simulated servers, the controllers and the garbage collector that is due now. It
   * also starts the due iterations of the agents' main loops, without waiting for them.
   */
  override settle(): void {
    this.model.advance(this.#clock().getTime());
    super.settle();
    this.agents.advance();
  }

  installCrd(): void {
    crd ??= [CRD, DATABASE_CRD, SOURCE_CRD].flatMap((file) => parseManifest(readFileSync(file, 'utf8')));
    this.applyAll(crd.map((object) => copy(object)));
  }
}

/** Combines several runtimes into one. Each pod is run by the first runtime that accepts it. */
const combineRuntimes = (...runtimes: readonly Runtime[]): Runtime => ({
  start(...pod) {
    for (const runtime of runtimes) {
      const running = runtime.start(...pod);
      if (running) return running;
    }
    return undefined;
  },
  removeVolume: (uid) => runtimes.forEach((runtime) => void runtime.removeVolume(uid)),
  onChange: (changed) => runtimes.forEach((runtime) => void runtime.onChange(changed)),
});
