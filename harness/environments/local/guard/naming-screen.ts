/** In the overlay view: reports the calls that give a file a new name, and lets them proceed. */
import { attempt } from '../../../support/paths.ts';
import { type PathArgument, storageRules } from '../../tracer/disk/calls.ts';
import { pathOf } from '../../tracer/disk/changes.ts';
import { raw } from '../../tracer/disk/inodes.ts';
import type { Screen } from '../../tracer/tracer.ts';
import type { RunFiles } from '../view/run-files.ts';
import { linkedFile } from './file-screen.ts';

const namingRules = storageRules.filter(({ name }) => /^(rename|link)/.test(name));

/** Before the load, no fault can interrupt a program that copies a file which it could not rename. */
export const namingScreen = (view: Pick<RunFiles, 'reach' | 'limits'>, hasLoad: () => boolean): Screen => ({
  rules: namingRules.map((rule) => ({ ...rule, action: 'pass' })),
  admits(event) {
    if (!hasLoad()) return true;
    const { name = '', paths = [] } = namingRules.find(({ call }) => call === event.call) ?? {};
    const linked = linkedFile[name];
    const reach = (path: string): string => (path.startsWith('/proc/') ? path : view.reach(path));
    // The memory of a process that is not dumpable cannot be read, which is no reason to end the run.
    const read = (argument: PathArgument): string => attempt(() => pathOf(event, argument, false, reach)) ?? '';
    const [from, to] = (linked ? [linked, ...paths] : paths).map((argument) => raw(read(argument)).toString());
    if (from && to) view.limits?.recordNaming(linked ? 'link' : 'rename', from, to);
    return true;
  },
});
