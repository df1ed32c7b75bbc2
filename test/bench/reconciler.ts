/** `npm run bench:reconciler` measures whether the reconciler grows with the number of its reconciles. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Mysql } from '../../src/api/mysql.ts';
import { API_VERSION, KIND, type MysqlRef, refOf } from '../../src/api/object-names-labels-and-ports.ts';
import { cloudEventPoster } from '../../src/runtime/event/post.ts';
import { NOTIFICATION } from '../../src/runtime/event/route-to-mysql.ts';
import { runScriptCli, type Values, wholeNumber } from '../../src/tools/script-cli-runner.ts';
import { ACCESS, Machine } from '../mysqld/support/group.ts';
import type { Measured } from '../simulation/soak/function.ts';
import type { FunctionProcess } from '../simulation/soak/process.ts';
import { soak } from '../simulation/soak/soak.ts';
import { Random } from '../support/random.ts';

const HELP = `npm run bench:reconciler -- [options]

Runs the faults of npm run soak against a reconciler in a process of its own, with the options of its pod. Each time that it asks its
simulated members, it also logs in to a real server over TLS. Of 100 such sessions, 30 are reset and one gets no answer. Prints the memory
after each stage as JSON, and the last anonymous memory divided by the first. This needs Linux.

  --reconciles N   (100000)
  --stages N       into how many equal parts the reconciles are divided (5)
  --mysqls N       (100)
  --help           this text`;

const OPTIONS = {
  reconciles: { type: 'string', default: '100000' },
  stages: { type: 'string', default: '5' },
  mysqls: { type: 'string', default: '100' },
} as const;

const SAMPLE_MS = 1_000;
const SENDERS = 24;
const random = new Random(1);

async function listen(onConnection: (socket: Socket) => void) {
  const server = createServer((socket) => onConnection(socket.on('error', () => undefined)));
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Sends one event after another, because the faults alone would take hours for so many reconciles. */
async function sendEvents(sink: string, refs: readonly MysqlRef[], goesOn: () => boolean): Promise<void> {
  const post = cloudEventPoster({
    sink: new URL(sink),
    type: NOTIFICATION,
    from: 'bench',
    clock: () => new Date(),
    tries: 1,
  });
  while (goesOn()) await post(random.pick(refs), AbortSignal.timeout(60_000));
}

/** Samples the process, and notes its memory at the end of each stage. */
class Sampler {
  readonly stages: { reconciles: number; anonymous: number; heapSize: number; liveHeap: number }[] = [];
  readonly #perStage: number;
  #samples: Measured[] = [];

  constructor(perStage: number) {
    this.#perStage = perStage;
  }

  /** Sizes are medians over the stage's last quarter, because they rise and fall with each collection. */
  async take(reconciler: FunctionProcess): Promise<void> {
    const end = (this.stages.length + 1) * this.#perStage;
    const sample = await reconciler.measure(false);
    if (sample.reconciles >= end - this.#perStage / 4) this.#samples.push(sample);
    if (sample.reconciles < end) return;
    const samples = this.#samples.splice(0);
    const median = (key: 'anonymous' | 'heapSize') =>
      samples.map((one) => one[key]).sort((a, b) => a - b)[samples.length >> 1] ?? Number.NaN;
    const { heap: liveHeap } = await reconciler.measure();
    this.stages.push({
      reconciles: end,
      anonymous: median('anonymous'),
      heapSize: median('heapSize'),
      liveHeap,
    });
    console.error(`… ${JSON.stringify(this.stages.at(-1))}`);
  }
}

async function main(values: Values<typeof OPTIONS>): Promise<void> {
  const stageCount = wholeNumber('stages', values.stages);
  const sampler = new Sampler(Math.ceil(wholeNumber('reconciles', values.reconciles) / stageCount));
  const mysqls = wholeNumber('mysqls', values.mysqls);
  await using machine = await Machine.create();
  const { member, port } = await machine.started(0);
  const [resets, hangs] = [
    await listen((socket) => socket.destroy()),
    await listen((socket) => socket.resume()),
  ];
  const ports = Array.from({ length: 100 }, (_, at) => (at === 0 ? hangs : at % 10 >= 7 ? resets : port));
  const goesOn = () => sampler.stages.length < stageCount;
  const { turns, requests, missed, violations } = await soak({
    ...{ minutes: 0, mysqls, seed: 1, timeout: 600, rest: 0, goesOn },
    realServer: { member, access: ACCESS, ports },
    progress: (text) => console.error(`… ${text}`),
    onMade: async (reconciler, { api }) => {
      const refs = api.list(api.kindOf(API_VERSION, KIND)).map((one) => refOf(one as unknown as Mysql));
      for (let sender = 0; sender < SENDERS; sender += 1) void sendEvents(reconciler.sink, refs, goesOn);
      for (; goesOn(); await pause(SAMPLE_MS)) await sampler.take(reconciler);
    },
  });
  const { stages } = sampler;
  const ratio = (stages.at(-1)?.anonymous ?? Number.NaN) / (stages[0]?.anonymous ?? Number.NaN);
  const faults = { turns, failedRequests: requests.failed, missed, violations };
  console.log(JSON.stringify({ ...faults, stages, ratio: Number(ratio.toFixed(3)) }));
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
