/** Reports the calls at which the overlay view may differ from the machine's files, and lets them proceed. */
import { attempt } from '../../../support/paths.ts';
import { type PathArgument, PROT_WRITE, storageRules } from '../../tracer/disk/calls.ts';
import { pathOf } from '../../tracer/disk/changes.ts';
import { raw } from '../../tracer/disk/inodes.ts';
import type { Rule, TraceEvent } from '../../tracer/protocol.ts';
import { calls } from '../../tracer/system-calls.ts';
import type { Screen } from '../../tracer/tracer.ts';
import type { FileView } from '../view/file-view.ts';
import type { OverlayLimits } from '../view/overlay-limits.ts';
import { linkedFile } from './file-screen.ts';

const namingRules = storageRules.filter(({ name }) => /^(rename|link)/.test(name));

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
  rules: [...namingRules.map((rule): Rule => ({ ...rule, action: 'pass' })), mappingRule],
  admits(event) {
    if (event.call === calls.mmap) limits.recordMapping(`/proc/${event.thread}/fd/${event.args[4]}`);
    // Before the load, no fault can interrupt a program that copies a file which it could not rename.
    else if (hasLoad()) recordNaming(event, limits, view);
    return true;
  },
});

function recordNaming(event: TraceEvent, limits: OverlayLimits, view: Pick<FileView, 'reach'>): void {
  const { name = '', paths = [] } = namingRules.find(({ call }) => call === event.call) ?? {};
  const linked = linkedFile[name];
  const reach = (path: string): string => (path.startsWith('/proc/') ? path : view.reach(path));
  // The memory of a process that is not dumpable cannot be read, which is no reason to end the run.
  const read = (argument: PathArgument): string => attempt(() => pathOf(event, argument, false, reach)) ?? '';
  const [from, to] = (linked ? [linked, ...paths] : paths).map((argument) => raw(read(argument)).toString());
  if (from && to) limits.recordNaming(linked ? 'link' : 'rename', from, to);
}
