/** Reports the calls at which the overlay view may differ from the machine's files, and lets them proceed. */
import { constants, existsSync } from 'node:fs';
import { attempt } from '../../../support/paths.ts';
import { type PathArgument, PROT_WRITE, type StorageRule } from '../../tracer/disk/calls.ts';
import { openFlagsOf, pathOf } from '../../tracer/disk/changes.ts';
import { raw } from '../../tracer/disk/inodes.ts';
import type { Rule, TraceEvent } from '../../tracer/protocol.ts';
import { calls } from '../../tracer/system-calls.ts';
import type { Screen } from '../../tracer/tracer.ts';
import type { FileView } from '../view/file-view.ts';
import type { OverlayLimits } from '../view/overlay-limits.ts';
import { fileRules, linkedFile } from './file-screen.ts';

const namingRules = fileRules.filter(({ name }) => /^(rename|link)/.test(name));
/** Only an ordinary user's view lacks the other users, so root's nodes need not stop at these. */
const changingRules = process.getuid?.() === 0 ? [] : fileRules.filter(({ name }) => /^(open|creat|mkdir)/.test(name));
const writes = constants.O_WRONLY | constants.O_RDWR | constants.O_CREAT;

/** MAP_SHARED without MAP_ANONYMOUS, and not writable. */
const mappingRule: Rule = {
  name: 'mmap',
  call: calls.mmap,
  action: 'pass',
  when: [
    { argument: 3, mask: 0x21, values: [0x1] },
    { argument: 2, mask: PROT_WRITE, values: [0] },
  ],
};

export const limitScreen = (limits: OverlayLimits, view: Pick<FileView, 'reach'>, hasLoad: () => boolean): Screen => ({
  rules: [...namingRules, ...changingRules, mappingRule],
  admits(event) {
    const changing = changingRules.find(({ call }) => call === event.call);
    if (event.call === calls.mmap) limits.recordMapping(`/proc/${event.thread}/fd/${event.args[4]}`);
    else if (changing !== undefined) recordChange(event, changing, limits, view);
    // Before the load, no fault can interrupt a program that copies a file which it could not rename.
    else if (hasLoad()) recordNaming(event, limits, view);
    return true;
  },
});

function recordNaming(event: TraceEvent, limits: OverlayLimits, view: Pick<FileView, 'reach'>): void {
  const { name = '', paths = [] } = namingRules.find(({ call }) => call === event.call) ?? {};
  const linked = linkedFile[name];
  const [from, to] = (linked ? [linked, ...paths] : paths).map((argument) => pathIn(event, argument, false, view));
  if (from && to) limits.recordNaming(linked ? 'link' : 'rename', from, to);
}

function recordChange(
  event: TraceEvent,
  rule: StorageRule,
  limits: OverlayLimits,
  view: Pick<FileView, 'reach'>,
): void {
  const isOpen = rule.name.startsWith('open');
  if (isOpen && ((attempt(() => openFlagsOf(event, rule)) ?? 0) & writes) === 0) return;
  const [path] = (rule.paths ?? []).map((argument) => pathIn(event, argument, isOpen, view));
  // `mkdir -p` also tries the directories that exist.
  if (path && !(rule.name.startsWith('mkdir') && existsSync(path))) limits.recordChange(path);
}

/** Empty if the memory of the process cannot be read, which is no reason to end the run. */
function pathIn(
  event: TraceEvent,
  argument: PathArgument,
  followsLink: boolean,
  view: Pick<FileView, 'reach'>,
): string {
  const reach = (path: string): string => (path.startsWith('/proc/') ? path : view.reach(path));
  return raw(attempt(() => pathOf(event, argument, followsLink, reach)) ?? '').toString();
}
