/** The agent's container in the pod of a modelled member: it starts and ends processes, and lets them tick. */
import { configMapName } from '../../../api/names.ts';
import { type Api, type JsonObject, type SidecarState, textAt } from '../kubernetes/index.ts';
import type { GroupModel, Server } from '../mysql/index.ts';
import type { VirtualTime } from '../time/virtual-time.ts';
import { AT_REST_AFTER, nextTickAt } from './pace.ts';
import type { Pod, Sinks } from './ports/pod.ts';
import { AgentProcess, type AgentStep } from './process.ts';

/** What a test can see of the agents, and do to them. */
export interface AgentHooks {
  readonly log?: (server: Server, message: string) => void;
  /** Reaches the processes that start after it was set. */
  readonly step?: (agent: AgentContainer, step: AgentStep) => void;
}

/** What the containers of one cluster share. */
export interface Node {
  readonly model: GroupModel;
  readonly api: Api;
  /** Has the ticks and nothing else. */
  readonly ticks: VirtualTime;
  /** Those that are not at rest. */
  readonly busy: Set<AgentContainer>;
  readonly sinks: Sinks | undefined;
  readonly hooks: AgentHooks;
  /** Tells the kubelet. */
  changed(server: Server): void;
}

export class AgentContainer implements Pod {
  readonly server: Server;
  readonly model: GroupModel;
  readonly api: Api;
  /** How often a port has changed something. */
  acts = 0;
  readonly #node: Node;
  readonly #remembered = new Map<string, string>();
  #process: AgentProcess | undefined;
  #configMap: JsonObject | undefined;
  #image: string | undefined;
  #restarts = 0;
  #changedAt = 0;
  #isBehind = false;
  #isTicking = false;
  #next: { readonly at: number; readonly cancel: () => void } | undefined;
  #cancelRestart: (() => void) | undefined;

  constructor(server: Server, node: Node) {
    this.server = server;
    this.model = node.model;
    this.api = node.api;
    this.#node = node;
    this.#start();
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /** Something has changed that no tick has seen yet. */
  get isBehind(): boolean {
    return this.#isBehind && this.isRunning && !this.#isTicking;
  }

  config(key: string): string {
    const { api, server } = this;
    this.#configMap ??= api.find(
      api.kindOf('v1', 'ConfigMap'),
      server.namespace,
      configMapName(server.cluster),
    );
    return textAt(this.#configMap, 'data', key) ?? '';
  }

  async post(sink: keyof Sinks, timeout: number): Promise<number> {
    const { namespace, cluster: name, partitioned } = this.server;
    const answer = Promise.withResolvers<number>();
    const cancel = this.model.after(timeout, () => answer.resolve(0));
    const send = partitioned ? undefined : this.#node.sinks?.[sink];
    const status = await Promise.race([send?.({ namespace, name }) ?? 0, answer.promise]);
    cancel();
    if (status < 200 || status >= 300) throw new Error(`the answer was ${status}`);
    return status;
  }

  acted(): void {
    this.acts += 1;
    this.noteChange();
  }

  /** What is mounted may be something else now. */
  refresh(): void {
    this.#configMap = undefined;
    this.noteChange();
  }

  /** The ports may see something else now. */
  noteChange(): void {
    if (!this.isRunning) return;
    this.#changedAt = this.model.now;
    this.#isBehind = true;
    this.#node.busy.add(this);
    this.#schedule();
  }

  /** Ticks now, unless the last tick is still under way. */
  tick(): void {
    if (this.model.now - this.#changedAt >= AT_REST_AFTER) this.#node.busy.delete(this);
    if (!this.#process || this.#isTicking) return;
    this.#isBehind = false;
    this.#isTicking = true;
    const process = this.#process;
    void process.tick().then(() => {
      if (this.#process === process) this.#isTicking = false;
    });
  }

  /** SIGKILL. The kubelet starts a new process after so many milliseconds. */
  kill(downFor: number): void {
    if (!this.isRunning) return;
    this.end();
    this.#cancelRestart = this.model.after(downFor, () => this.#restart());
    this.#node.changed(this.server);
  }

  /** As `Running.runSidecar`. */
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
    this.#cancelRestart?.();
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
    this.noteChange();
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
