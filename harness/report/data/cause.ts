/** What the replays of a shrunk run have shown about its cause, for the terminal and the pages. */
import { formatList } from '../../diagnosis/grammar.ts';
import type { Cause, Need, Reproduction } from '../../store/reproduction.ts';
import { counted } from '../../support/format.ts';

const faultNouns: Readonly<Record<string, string>> = {
  partition: 'a partition',
  kill: 'a kill',
  pause: 'a pause',
  power: 'a power loss',
  'graceful-restart': 'a graceful restart',
  clock: 'a clock fault',
  link: 'slow links',
  'slow-disk': 'a slow disk',
  'stuck-disk': 'a stuck disk',
  admin: 'an admin action',
  membership: 'a change of members',
  'lost-reply': 'lost replies',
  'connection-reset': 'connection resets',
};

const nounOf = (fault: string): string => faultNouns[fault] ?? `the fault ${fault}`;

const changes: Readonly<Record<Need['change'], string>> = {
  removed: 'without that',
  'plain kill': 'with a plain kill instead',
  'on a follower': 'on a follower instead',
};

const evidenceOf = ({ change, failed, replays }: Need): string =>
  `${changes[change]}, ${failed} of ${counted(replays, 'replay')} failed`;

/** One sentence for each finding, with the counts that support it. */
export function describeCause(cause: Cause, { failed, replays }: Pick<Reproduction, 'failed' | 'replays'>): string[] {
  const { needs, absent, excludable, kind, otherKinds } = cause;
  const ofFaults = Array.from(Map.groupBy(needs, ({ fault }) => fault).values(), describeFault);
  const removed = needs.length === 0 ? 'any fault' : formatList(absent.map(nounOf)).replace(/ and (?!.* and )/, ' or ');
  return [
    ...ofFaults.flat(),
    ...(failed > 0 && (absent.length > 0 || needs.length === 0)
      ? [`It also shows without ${removed}: ${failed} of ${counted(replays, 'replay')} failed.`]
      : []),
    ...Object.entries(otherKinds).map(
      ([other, count]) =>
        `${count} of the ${counted(failed, 'failure')} showed '${other}' instead of '${kind}'. That may be another symptom, or a second bug.`,
    ),
    ...excludable.map(
      (fault) => `If the system does not claim to survive ${nounOf(fault)}, list '${fault}' in 'excludeFaults'.`,
    ),
  ];
}

function describeFault([presence, role]: readonly Need[]): string[] {
  if (presence === undefined) return [];
  const noun = nounOf(presence.fault);
  if (presence.replays === 0) return [`No replay has tested whether it needs ${noun}.`];
  if (presence.result === 'not needed') return [`It can do without ${noun}: ${evidenceOf(presence)}.`];
  if (presence.result === 'unknown') return [`Too few replays show whether it needs ${noun}: ${evidenceOf(presence)}.`];
  const target = role?.result === 'needed' ? ' of the leader' : '';
  const evidence = [presence, ...(role !== undefined && role.replays > 0 ? [role] : [])];
  return [`It needs ${noun}${target}: ${evidence.map(evidenceOf).join('; ')}.`];
}
