/** The output of `faultline system check`, as text and as JSON. */

import { promiseLines } from '../campaign/summary/promise-lines.ts';
import { redactKnown } from '../config/known-secrets.ts';
import type { PromiseResult } from '../report/overview/updates.ts';
import type { Finding } from '../run/system-check/check-system.ts';
import type { Gap } from '../run/system-check/gaps.ts';
import { painter } from '../support/terminal.ts';

export interface CheckedSystem {
  readonly name: string;
  readonly findings: readonly Finding[];
  readonly gaps: readonly Gap[];
  readonly promises: readonly PromiseResult[];
}

const marks = { ok: 'ok', mistake: 'no', 'not-tried': '--' };

function resultOf({ mistake, notTried }: Finding): keyof typeof marks {
  if (mistake !== undefined) return 'mistake';
  return notTried === undefined ? 'ok' : 'not-tried';
}

export const mistakesIn = (systems: readonly CheckedSystem[]): number =>
  systems.flatMap(({ findings }) => findings).filter(({ mistake }) => mistake !== undefined).length;

/** It may quote a response. */
function messageOf({ mistake, notTried, note }: Finding): string | undefined {
  const message = mistake?.message ?? notTried ?? note;
  return message && redactKnown(message, 'output');
}

export function findingText(finding: Finding): string {
  const { shows, mistake, notTried } = finding;
  const prefix = (mistake && `${mistake.place}: `) ?? (notTried && 'not tried: ') ?? '';
  const message = messageOf(finding);
  const lines = message === undefined ? [] : (prefix + message).split('\n').map((line) => `    ${line}\n`);
  return `${marks[resultOf(finding)]}  ${shows}\n${lines.join('')}`;
}

/** Empty while the file has mistakes, which the list would bury. */
export function promisesText(system: CheckedSystem): string {
  if (mistakesIn([system]) > 0) return '';
  return ['', 'The promises that a campaign will test:', ...promiseLines(system.promises, painter(false)), '\n'].join(
    '\n',
  );
}

export function gapsText(gaps: readonly Gap[]): string {
  const lines = gaps.map(({ names, reason, remedy }) => `    ${names.join(', ')}: ${reason}; ${remedy}\n`);
  return gaps.length === 0 ? '' : `--  neither this check nor a run can test these:\n${lines.join('')}`;
}

export function totalText(systems: readonly CheckedSystem[], isInterrupted: boolean): string {
  if (isInterrupted) return 'interrupted: the check is incomplete\n';
  const mistakes = mistakesIn(systems);
  return mistakes === 0 ? 'no mistakes\n' : `${mistakes} ${mistakes === 1 ? 'mistake' : 'mistakes'}\n`;
}

export const jsonOf = (systems: readonly CheckedSystem[], isInterrupted: boolean) => ({
  mistakes: mistakesIn(systems),
  interrupted: isInterrupted,
  systems: systems.map(({ name, findings, gaps, promises }) => ({
    name,
    checks: findings.map((finding) => ({
      check: finding.shows,
      result: resultOf(finding),
      place: finding.mistake?.place,
      message: messageOf(finding),
    })),
    promises,
    notTried: gaps,
  })),
});
