/** Commands to members. Each kind of command is spelled here and nowhere else: its data in `Orders`, its meaning in `ORDERS`. */
import { Retryable } from '../../errors.ts';
import { inSomeGroup } from '../../mysql/group/group.ts';
import type {
  Access,
  BeginningData,
  Member,
  Members,
  PoolerRequest,
  ReadOnly,
  SessionsToEnd,
  WantedUsers,
} from '../../mysql/members.ts';
import type { Safeguards } from './safeguards.ts';

interface Commands {
  /** Starts a group. */
  readonly bootstrap: { readonly member: Member; readonly data: BeginningData };
  readonly join: { readonly member: Member; readonly seeds: readonly Member[] };
  readonly rebuild: { readonly member: Member; readonly donor: Member };
  readonly leave: { readonly member: Member };
  readonly cancel: { readonly member: Member };
  /** Nothing but its `endsSessions`, for a change that still has to wait. */
  readonly endSessions: { readonly endsSessions: SessionsToEnd };
  readonly setPrimary: { readonly via: Member; readonly target: Member; readonly uuid: string };
  readonly setReadOnly: { readonly primary: Member; readonly readOnly: ReadOnly };
  readonly setUsers: { readonly primary: Member; readonly wanted: WantedUsers };
  readonly setUpPooler: { readonly primary: Member; readonly request: PoolerRequest };
}
type CommandOf<D extends keyof Commands> = { [K in D]: { readonly do: K } & Commands[K] }[D];
export type Command = CommandOf<keyof Commands> & {
  /** That comes first, and the command is given only if nothing is left to wait for. */
  readonly endsSessions?: SessionsToEnd;
};

/** Who takes commands, and by what accounts. */
export interface Connections {
  readonly members: Members;
  readonly access: Access;
  /** Every member that has an address. */
  readonly all: readonly Member[];
  /** For a new group. */
  readonly preemptiveGc: boolean;
  /** May take seconds. */
  isAdminPortOpen(member: Member): Promise<boolean>;
  /** For `WantedUsers.inUse`. */
  namesOfTenants(): Promise<readonly string[]>;
}

interface Definition<O> extends Safeguards {
  /** Throws Retryable or Permanent. */
  carryOut(command: O, connections: Connections, signal: AbortSignal): Promise<void>;
}

const COMMANDS: { readonly [D in keyof Commands]: Definition<CommandOf<D>> } = {
  bootstrap: {
    disruptive: true,
    async carryOut({ member, data }, connections, signal) {
      const starter = data.standalone ? member : await withPort(member, connections);
      await refuseWhenGrouped(connections, signal);
      const { members, access, preemptiveGc } = connections;
      await members.bootstrap(starter, access, { ...data, preemptiveGc }, signal);
    },
  },
  join: {
    carryOut: async ({ member, seeds }, connections, signal) =>
      connections.members.join(await withPort(member, connections), connections.access, seeds, signal),
  },
  rebuild: {
    disruptive: true,
    carryOut: ({ member, donor }, { members, access }, signal) =>
      members.rebuild(member, access, donor, signal),
  },
  leave: {
    disruptive: true,
    carryOut: ({ member }, { members, access }, signal) => members.leave(member, access, signal),
  },
  cancel: {
    disruptive: true,
    carryOut: ({ member }, { members, access }, signal) => members.cancel(member, access, signal),
  },
  endSessions: { disruptive: true, carryOut: async () => undefined },
  setPrimary: {
    disruptive: true,
    byRevision: true,
    carryOut: ({ via, uuid }, { members, access }, signal) => members.setPrimary(via, access, uuid, signal),
  },
  setReadOnly: {
    disruptive: true,
    carryOut: ({ primary, readOnly }, { members, access }, signal) =>
      members.setReadOnly(primary, access, readOnly, signal),
  },
  setUsers: {
    // it may drop a database
    disruptive: true,
    carryOut: async ({ primary, wanted }, { members, access, namesOfTenants }, signal) =>
      members.setUsers(
        primary,
        access,
        wanted.drops ? { ...wanted, inUse: await namesOfTenants() } : wanted,
        signal,
      ),
  },
  setUpPooler: {
    carryOut: ({ primary, request }, { members, access }, signal) =>
      members.setUpPooler(primary, access, request, signal),
  },
};

export const isCommand = (action: { readonly do: string }): action is Command => action.do in COMMANDS;

export const definitionOfCommand = <D extends keyof Commands>(
  command: CommandOf<D>,
): Definition<CommandOf<D>> => COMMANDS[command.do];

const withPort = async (member: Member, connections: Connections): Promise<Member> =>
  (await connections.isAdminPortOpen(member)) ? member : { ...member, isAdminPortClosed: true };

/** The last check before a group is started: somebody else may have started it since. */
async function refuseWhenGrouped({ members, access, all }: Connections, signal: AbortSignal): Promise<void> {
  const reports = await members.report(all, access, signal, { withoutSigns: true });
  const grouped = reports.find((report) => report.answered && inSomeGroup(report));
  if (grouped) throw new Retryable(`${grouped.name} is in a group by now: not starting another one`);
}
