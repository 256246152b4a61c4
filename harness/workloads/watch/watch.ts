import { watch } from '../../../checkers/index.ts';
import { defaultWatchWithinMs, type WatchGuarantees } from '../../../system-under-test/contract/watch.ts';
import type { Workload } from '../workload.ts';
import { finalWrite } from './final-write.ts';
import { watchLoad } from './load.ts';

const toggle = { default: 'on', values: ['on', 'off'] };

const options = {
  deletes: { summary: 'whether writers delete keys', ...toggle },
  compactions: { summary: 'whether old changes are compacted', ...toggle },
  'progress-requests': { summary: 'whether watchers ask for progress notifications', ...toggle },
  'slow-readers': { summary: 'whether watchers sometimes stop reading', ...toggle },
};

function configured(given: Readonly<Record<string, string>>, guarantees: WatchGuarantees): Workload {
  const isOn = (name: keyof typeof options): boolean => given[name] !== 'off';
  const settings = {
    guarantees,
    deletes: isOn('deletes'),
    compactions: isOn('compactions'),
    progress: isOn('progress-requests'),
    slowReaders: isOn('slow-readers'),
  };
  return {
    name: 'watch',
    summary: 'put and delete keys while watchers subscribe and resume; no lost, repeated, reordered or invented events',
    operations: ['put', 'watch'],
    occasional: ['delete', 'batch', 'compact'],
    // Swarms and campaigns choose among the other workloads, and their seeds must keep their meaning.
    onRequest: true,
    object: 'feed',
    clients: 'in-process',
    sessions: false,
    attempts: 1,
    timeoutMs: 1500,
    options,
    configured: (values, system) => configured(values, system.watch ?? {}),
    load: (series = '', nodes = []) => watchLoad({ ...settings, series, nodes }),
    final: (nodes) => finalWrite(nodes, guarantees, guarantees.withinMs ?? defaultWatchWithinMs),
    checkers: () => [watch()],
  };
}

export const watchWorkload: Workload = configured({}, {});
