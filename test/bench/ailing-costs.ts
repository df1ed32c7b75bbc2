/** Measures the writes while one volume hangs or crawls, or one link between two members is cut. */

import { crawl, cutLink, hang } from '../e2e/support/ailments.ts';
import type { E2eTest } from '../e2e/support/e2e.ts';
import {
  type AilingOptions,
  membersOf,
  type Outcome,
  type Placed,
  scaleFlowControl,
  underWrites,
  untilWhole,
  type Writes,
} from './ailing-scene.ts';
import { inWords, summaryOf } from './failover-round.ts';

/** The seconds for which the usual rate of writes is measured before each fault. */
const BEFORE = 6;
/** The seconds of each fault. The operator's acts begin well within them. */
const FAULT = 40;
/** Half of the writes count as back once they have been so for this many seconds. */
const SUSTAINED = 3;

type Fault = (members: [Placed, Placed, Placed]) => Promise<unknown>;

/** Causes a fault, and returns when it began and ended, and the rate of writes before it. */
async function play(at: E2eTest, writes: Writes, fault: Fault) {
  await untilWhole(at);
  const members = await membersOf(at);
  const usual = await writes.rateDuring(BEFORE);
  const began = Date.now();
  await fault(members);
  return { usual, began, ended: Date.now() };
}

async function shareOfWrites(at: E2eTest, writes: Writes, fault: Fault): Promise<number> {
  const { usual, began, ended } = await play(at, writes, fault);
  return writes.rate(began, ended) / usual;
}

/** Returns the seconds until half of the writes were back for good, or else those of the whole fault. */
async function untilHalfOfWrites(at: E2eTest, writes: Writes, fault: Fault): Promise<number> {
  const { usual, began, ended } = await play(at, writes, fault);
  let back = ended - SUSTAINED * 1_000;
  while (back > began && writes.rate(back - 1_000, back + (SUSTAINED - 1) * 1_000) >= usual / 2)
    back -= 1_000;
  const isBack = writes.rate(back, ended) >= usual / 2;
  return ((isBack ? back : ended) - began) / 1_000;
}

/** Lets the operator act again, which it does only once an hour for a hang and once a day for a crawl. */
async function forgetActs(at: E2eTest): Promise<void> {
  await untilWhole(at);
  const patch = JSON.stringify({ status: { slowDiskSwitchover: null } });
  await at.kubectl('patch', 'mysql', 'm', '--subresource=status', '--type=merge', '-p', patch);
  for (const { name, disk } of (await at.get('mysql', 'm')).status.members)
    if (disk) await at.kubectl('delete', 'pod', name);
}

async function ofPrimaryAndLinks(at: E2eTest, writes: Writes) {
  const secondaryLink = await shareOfWrites(at, writes, ([, one, other]) =>
    cutLink(at, one.pod, other.pod, FAULT),
  );
  const primaryLink = await shareOfWrites(at, writes, ([one, , other]) =>
    cutLink(at, one.pod, other.pod, FAULT),
  );
  const primaryCrawls = await untilHalfOfWrites(at, writes, ([{ node }]) => crawl(node, FAULT + 10));
  const { began } = await play(at, writes, ([{ node }]) => hang(node, FAULT));
  const primaryHangs = await writes.longestWaitSince(began);
  await forgetActs(at);
  return { secondaryLink, primaryLink, primaryCrawls, primaryHangs };
}

async function ofSecondary(at: E2eTest, writes: Writes) {
  await untilWhole(at);
  await scaleFlowControl(at);
  const secondaryCrawls = await shareOfWrites(at, writes, ([, { node }]) => crawl(node, FAULT));
  const secondaryHangs = await shareOfWrites(at, writes, ([, { node }]) => hang(node, FAULT));
  await forgetActs(at);
  return { secondaryCrawls, secondaryHangs };
}

/**
 * Returns the share of the usual writes during each fault of a link or a secondary. For the primary's volume,
 * it returns the seconds without writes, or until half of them are back.
 */
export async function costsOfAilments(at: E2eTest, { rounds, tell }: AilingOptions): Promise<Outcome> {
  const repeat = (client: string, round: (at: E2eTest, writes: Writes) => Promise<Record<string, number>>) =>
    underWrites(at, client, async (writes) => {
      const all: Record<string, number>[] = [];
      while (all.length < rounds) {
        const figures = await round(at, writes);
        tell(`round ${all.push(figures)}: ${inWords(figures).replaceAll(/ s\b/g, '')}`);
      }
      await untilWhole(at);
      return summaryOf(all);
    });
  const figures = { ...(await repeat('steady', ofPrimaryAndLinks)), ...(await repeat('busy', ofSecondary)) };
  return { figures, missed: [] };
}
