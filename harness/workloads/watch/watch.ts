import { watch } from '../../../checkers/properties/watches/watch.ts';
import { defaultWatchWithinMs, type WatchGuarantees } from '../../../system-under-test/contract/watch.ts';
import type { Generators, Workload } from '../workload.ts';
import { finalWrite } from './final-write.ts';
import { watchLoad } from './load.ts';

const toggle = { default: 'on', values: ['on', 'off'] };

const options = {
  deletes: { summary: 'whether writers delete keys', ...toggle },
  compactions: { summary: 'whether old changes are compacted', ...toggle },
  'progress-requests': { summary: 'whether watchers ask for progress notifications', ...toggle },
  'slow-readers': { summary: 'whether watchers sometimes stop reading', ...toggle },
};

function generators(given: Readonly<Record<string, string>>, guarantees: WatchGuarantees): Required<Generators> {
  const isOn = (name: keyof typeof options): boolean => given[name] !== 'off';
  const settings = {
    guarantees,
    deletes: isOn('deletes'),
    compactions: isOn('compactions'),
    progress: isOn('progress-requests'),
    slowReaders: isOn('slow-readers'),
  };
  return {
    load: (series = '', nodes = []) => watchLoad({ ...settings, series, nodes }),
    final: (nodes) => finalWrite(nodes, guarantees, guarantees.withinMs ?? defaultWatchWithinMs),
  };
}

export const watchWorkload: Workload = {
  name: 'watch',
  summary: 'put and delete keys while watchers subscribe and resume; no lost, repeated, reordered or invented events',
  operations: ['put', 'watch'],
  occasional: ['delete', 'batch', 'compact'],
  object: 'feed',
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  options,
  ...generators({}, {}),
  configured(given, system) {
    const { load, final } = generators(given, system.guarantees?.watch ?? {});
    // A copy from `builtInWorkload` may have replaced either.
    return { ...(this.load === watchWorkload.load && { load }), ...(this.final === watchWorkload.final && { final }) };
  },
  checkers: () => [watch()],
};
