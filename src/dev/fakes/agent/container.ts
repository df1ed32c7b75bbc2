/**
 * Simulates the agent's container in a member's pod. It starts and kills the agent's process, schedules the
 * iterations of its main loop (ticks), and simulates the preStop hook.
 */
import type { Api, SidecarState } from '../kubernetes/index.ts';
import type { GroupModel, Server } from '../mysql/index.ts';
import type { VirtualTime } from '../time/virtual-time.ts';
import { AT_REST_AFTER_MS, nextTickAt, TICKS_TO_REACT } from './main-loop-schedule.ts';
import type { AgentPod, Mounts, Sinks } from './ports/agent-pod-interface.ts';
import { respondsLocally } from './ports/member-status-session.ts';
import { mountsOf } from './read-mounted-config.ts';
import { AgentProcess, type AgentStep } from './simulated-agent-process.ts';

/** Callbacks with which a test observes the agents and injects faults. */
export interface AgentHooks {
  readonly log?: (server: Server, message: string) => void;
  /**
   * Called before and after each call that an agent makes to one of its ports (its interfaces to MySQL, files
   * and Kubernetes). The hook applies only to agent processes that start after it was set.
   */
  readonly step?: (agent: AgentContainer, step: AgentStep) => void;
  /** Returns the delay, in milliseconds, of an agent's next read of the Mysql or patch of a pod. */
  readonly requestDelay?: () => number;
}

/** The state that all agent containers of one embedded cluster share. */
export interface AgentEnvironment {
  readonly model: GroupModel;
  readonly api: Api;
  /** A separate virtual clock that schedules only the iterations of the agents' main loops (ticks). */
  readonly ticks: VirtualTime;
  /** The containers whose agents have recently seen or made a change. */
  readonly busy: Set<AgentContainer>;
  readonly sinks: Sinks | undefined;
  readonly hooks: AgentHooks;
  /** Notifies the fake kubelet that the state of this server's pod has changed. */
  changed(server: Server): void;
}

/** How long the preStop hook, stop.sh, waits in total. */
const HOOK_TIMEOUT_MS = 45_000;
/** How long the preStop hook waits for an agent whose loop has stopped. */
const DEAD_AGENT_TIMEOUT_MS = 5_000;

export class AgentContainer implements AgentPod {
  readonly server: Server;
  readonly model: GroupModel;
  readonly api: Api;
  /** The number of times that this agent has changed something or posted an event. */
  acts = 0;
  readonly #node: AgentEnvironment;
  readonly #remembered = new Map<string, string>();
  #process: AgentProcess | undefined;
  #mounts: Mounts | undefined;
  #stop: 'requested' | 'confirmed' | undefined;
  #image: string | undefined;
  #restarts = 0;
  #changedAt = 0;
  #ticksSinceChange = 0;
  #isTicking = false;
  #next: { readonly at: number; readonly cancel: () => void } | undefined;
  #cancelTimer: (() => void) | undefined;

  constructor(server: Server, node: AgentEnvironment) {
    this.server = server;
    this.model = node.model;
    this.api = node.api;
    this.#node = node;
    this.#start();
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /**
   * True if the agent has run its main loop too few times since the last change to have reacted to it, and
   * can start another iteration now.
   */
  get isBehind(): boolean {
    return this.#ticksSinceChange < TICKS_TO_REACT && this.isRunning && !this.#isTicking;
  }

  get mounts(): Mounts {
    this.#mounts ??= mountsOf(this.api, this.server);
    return this.#mounts;
  }

  get isStopRequested(): boolean {
    return this.#stop === 'requested';
  }

  config(key: string): string {
    return this.mounts.config[key] ?? '';
  }

  requestDelay(): number {
    return this.#node.hooks.requestDelay?.() ?? 0;
  }

  /**
   * Begins or continues the pod's graceful termination: the agent gets SIGTERM, and the server's preStop hook
   * runs. Returns true once the hook has finished.
   */
  stop(): boolean {
    if (this.#stop) return this.#stop === 'confirmed';
    if (!this.#process || !respondsLocally(this.server)) return true;
    this.#stop = 'requested';
    this.#cancelTimer = this.model.after(HOOK_TIMEOUT_MS, () => this.confirmStop());
    this.recordChange();
    void this.#process.finish();
    return false;
  }

  confirmStop(): void {
    this.#stop = 'confirmed';
    this.acted();
    this.#node.changed(this.server);
  }

  async post(sink: keyof Sinks, timeout: number): Promise<number> {
    const { namespace, cluster: name, partitioned } = this.server;
    this.acts += 1;
    const timedOut = Promise.withResolvers<number>();
    const cancel = this.model.after(timeout, () => timedOut.resolve(0));
    const send = partitioned ? undefined : this.#node.sinks?.[sink];
    const status = await Promise.race([send?.({ namespace, name }) ?? 0, timedOut.promise]);
    cancel();
    if (status < 200 || status >= 300) throw new Error(`the answer was ${status}`);
    return status;
  }

  acted(): void {
    this.acts += 1;
    this.recordChange();
  }

  /**
   * Discards the cached contents of the mounted volumes, after a ConfigMap, a Secret or the pod has changed.
   */
  refresh(): void {
    // The kubelet no longer updates the volumes of a terminating pod.
    if (this.#stop) return;
    this.#mounts = undefined;
    this.recordChange();
  }

  /**
   * Records that something visible to the agent may have changed. A simulated agent slows its main loop down
   * while nothing changes, and this restores the normal rate.
   */
  recordChange(): void {
    if (!this.isRunning) return;
    this.#changedAt = this.model.now;
    this.#ticksSinceChange = 0;
    this.#node.busy.add(this);
    this.#schedule();
  }

  /**
   * Starts one iteration of the agent's main loop, unless the agent is down or the previous iteration is
   * still running. `mustBeFull` makes it include the less frequent checks.
   */
  tick(mustBeFull = false): void {
    if (this.model.now - this.#changedAt >= AT_REST_AFTER_MS) this.#node.busy.delete(this);
    if (!this.#process || this.#isTicking) return;
    this.#ticksSinceChange += 1;
    this.#isTicking = true;
    const process = this.#process;
    void process.tick(mustBeFull).then(() => {
      if (this.#process === process) this.#isTicking = false;
    });
  }

  /**
   * Kills the agent as SIGKILL would. It restarts after `downFor` milliseconds, unless the pod is
   * terminating.
   */
  kill(downFor: number): void {
    if (!this.isRunning) return;
    this.end();
    this.#cancelTimer = this.#stop
      ? this.model.after(DEAD_AGENT_TIMEOUT_MS, () => this.confirmStop())
      : this.model.after(downFor, () => this.#restart());
    this.#node.changed(this.server);
  }

  /**
   * Makes the agent's container run from `image`, on behalf of the fake kubelet, and returns its state. A
   * changed image restarts the agent, and an undefined image stops it.
   */
  run(image: string | undefined): SidecarState {
    const before = this.#image;
    this.#image = image ?? '';
    if (image === undefined) this.end();
    else if (before !== undefined && before !== image) this.#restart();
    return { isRunning: this.isRunning, restarts: this.#restarts };
  }

  end(): void {
    this.#process?.kill();
    this.#process = undefined;
    this.#isTicking = false;
    this.#cancelTimer?.();
    this.#next?.cancel();
    this.#next = undefined;
    this.#node.busy.delete(this);
  }

  #restart(): void {
    this.end();
    this.#restarts += 1;
    this.#start();
    this.#node.changed(this.server);
  }

  #start(): void {
    const { step } = this.#node.hooks;
    this.#process = new AgentProcess({
      pod: this,
      remembered: this.#remembered,
      period: this.model.times.tick,
      log: (message) => this.#node.hooks.log?.(this.server, message),
      onStep: step && ((one) => step(this, one)),
    });
    this.recordChange();
  }

  #schedule(): void {
    const { model, ticks } = this.#node;
    const at = nextTickAt(model.now, this.#changedAt, model.times.tick);
    if (this.#next && this.#next.at <= at) return;
    this.#next?.cancel();
    const cancel = ticks.after(at - ticks.now, () => {
      this.#next = undefined;
      this.#schedule();
      this.tick();
    });
    this.#next = { at, cancel };
  }
}
