import { setTimeout as wait } from 'node:timers/promises';
import type { MysqlSession } from './session.ts';

interface Thread {
  readonly Id: number | string;
  readonly State: string | null;
  readonly Info: string | null;
}

const processList = 'SHOW FULL PROCESSLIST';
const wakeUpMs = 5;
const isWaiting = ({ State }: Thread): boolean => /^(User lock|Waiting for .*lock)$/.test(State ?? '');

/** information_schema.innodb_trx is of no use, because it is cached for 100 ms. */
export async function blockedSessions(session: MysqlSession, ids: readonly number[]): Promise<number[]> {
  const [[innodb], threads] = await session.batch<[[{ Status: string }], Thread[]]>([
    'SHOW ENGINE INNODB STATUS',
    processList,
  ]);
  const blocked = innodb.Status.split('\n---TRANSACTION ')
    .slice(1)
    .map((text) => Number(/^LOCK WAIT .*\n\w+ thread id (\d+)/m.exec(text)?.[1]));
  for (const thread of threads.filter((one) => ids.includes(Number(one.Id)) && isWaiting(one)))
    if (await isStillWaiting(session, thread)) blocked.push(Number(thread.Id));
  return blocked;
}

/** A thread that has been granted its lock keeps its state until it wakes up. */
async function isStillWaiting(session: MysqlSession, { Id, State, Info }: Thread): Promise<boolean> {
  const names = [...(Info ?? '').matchAll(/get_lock\s*\(\s*(?:('[^'\\]*')\s*,)?/gi)].map((match) => match[1]);
  if (State === 'User lock' && names.length === 1 && names[0] !== undefined) {
    const [lock] = await session.rows<'holder'>(`SELECT IS_USED_LOCK(${names[0]}) AS holder`);
    return Number(lock!.holder ?? Id) !== Number(Id);
  }
  await wait(wakeUpMs);
  const [threads] = await session.batch<[Thread[]]>([processList]);
  return threads.some((thread) => thread.Id === Id && isWaiting(thread));
}
