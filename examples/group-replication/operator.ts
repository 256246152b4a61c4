// Members do not form a group again by themselves. This follows "Restarting a Group" in the MySQL manual.
import { type Connection, createConnection, type RowDataPacket } from 'mysql2/promise';

type Address = { host: string; port: number };
type MemberState = { state: string; primary: boolean; quorum: boolean };

const startReplication = "START GROUP_REPLICATION USER = 'recovery', PASSWORD = 'recovery'";

// One repair at a time for each group. Runs can share a process, so a group is known by its addresses.
const repairing = new Set<string>();
const groupsByMember = new Map<string, readonly Address[]>();
const nameOf = ({ host, port }: Address): string => `${host}:${port}`;

export async function memberState(client: Connection): Promise<MemberState> {
  const [rows] = await client.query<RowDataPacket[]>(`
    SELECT member_id = @@server_uuid AS self, member_state AS state, member_role AS role
    FROM performance_schema.replication_group_members`);
  const self = rows.find((row) => row.self);
  const state: string = self?.state ?? 'OFFLINE';
  const reachable = rows.filter((row) => row.state !== 'UNREACHABLE');
  const quorum = ['ONLINE', 'RECOVERING'].includes(state) && reachable.length > rows.length / 2;
  return { state, primary: self?.role === 'PRIMARY', quorum };
}

async function on<Result>({ host, port }: Address, action: (client: Connection) => Promise<Result>): Promise<Result> {
  const client = await createConnection({ host, port, user: 'operator' });
  try {
    return await action(client);
  } finally {
    client.destroy();
  }
}

async function leave(client: Connection): Promise<void> {
  await client.query('SET GLOBAL offline_mode = ON');
  await client.query('STOP GROUP_REPLICATION');
}

// Certified transactions count even if they have not been applied.
async function transactions(client: Connection): Promise<string> {
  const [rows] = await client.query<RowDataPacket[]>(`
    SELECT CONCAT_WS(',', @@global.gtid_executed, (
      SELECT received_transaction_set FROM performance_schema.replication_connection_status
      WHERE channel_name = 'group_replication_applier')) AS gtids`);
  return rows[0]?.gtids;
}

async function hasAll(client: Connection, gtids: string): Promise<boolean> {
  const own = await transactions(client);
  const [rows] = await client.query<RowDataPacket[]>('SELECT GTID_SUBSET(?, ?) AS complete', [gtids, own]);
  return rows[0]?.complete === 1;
}

async function bootstrap(client: Connection): Promise<void> {
  await client.query('SET GLOBAL group_replication_bootstrap_group = ON');
  try {
    await client.query(startReplication);
  } finally {
    await client.query('SET GLOBAL group_replication_bootstrap_group = OFF');
  }
}

// Every member must be stopped and compared, or the new group could split the brain or lose transactions.
async function restartGroup(members: readonly Address[]): Promise<void> {
  for (const member of members) await on(member, leave);
  const sets = await Promise.all(members.map((member) => on(member, transactions)));
  for (const member of members) {
    if (await on(member, (client) => hasAll(client, sets.join(',')))) return on(member, bootstrap);
  }
  throw new Error(`no member has all transactions: ${sets.join(' | ')}`);
}

async function join(client: Connection): Promise<void> {
  await leave(client);
  await client.query(startReplication);
}

// Returns whether every member is online, because a restart of the group also stops the other members.
async function repair(members: readonly Address[]): Promise<boolean> {
  const states = await Promise.all(members.map((member) => on(member, memberState).catch(() => undefined)));
  const inState = (...wanted: string[]) => members.filter((_, index) => wanted.includes(states[index]?.state ?? ''));
  if (!states.some((member) => member?.quorum)) {
    if (!states.includes(undefined)) await restartGroup(members);
    return false;
  }
  // A join can block for a minute, so online members admit clients first.
  for (const member of inState('ONLINE')) await on(member, (client) => client.query('SET GLOBAL offline_mode = OFF'));
  for (const member of inState('OFFLINE', 'ERROR')) await on(member, join);
  return inState('ONLINE').length === members.length;
}

export async function rejoin(members: readonly Address[]): Promise<boolean> {
  const group = members.map(nameOf).join();
  for (const member of members) groupsByMember.set(nameOf(member), members);
  if (repairing.has(group)) return false;
  repairing.add(group);
  try {
    return await repair(members);
  } finally {
    repairing.delete(group);
  }
}

// An expelled member restarts by itself, and then stays in offline mode until an operator acts.
// That can happen while a fault is still active, when `repair` does not run.
export function alert(member: Address): void {
  const members = groupsByMember.get(nameOf(member));
  // The next refused client repeats a repair that fails.
  if (members !== undefined) rejoin(members).catch(() => undefined);
}
