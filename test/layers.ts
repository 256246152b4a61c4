/**
 * The layers of the source, from top to bottom. Within a folder, an entry may import only the entries after it; entries
 * joined by `|` may not import each other, and entries joined by `&` may. `*` says that no entry imports another.
 */
export const layers: Readonly<Record<string, string>> = {
  '.': 'harness checkers|nemesis|system-under-test',
  harness:
    'package extensions cli api campaign&findings run report environments diagnosis store config client workloads support',
  'harness/environments/services':
    'provide.ts template.ts server-command.ts wire-protocols.ts|unwatched.ts catalogue.ts mysql|postgres|redis descriptor.ts drivers',
  'harness/extensions/web-apps/databases':
    'index.ts track.ts existing proxy catalogue.ts mysql|postgres|redis existing-dialect.ts sql tracking statements',
  'harness/extensions/simulation/simulator': 'clients programs lockstep runtime core',
  'harness/environments':
    'catalogue.ts compose|docker|external|local|ssh control|engine tracer processes services network cluster',
  'system-under-test': 'catalogue.ts|load-one.ts reference plug-in define kit contract',
  'system-under-test/reference': '*',
  'system-under-test/kit': 'coordination|atomic-commit service consensus node client world',
  checkers:
    'index.ts check.ts|follow parallel user-model properties transactions sequential linearizability framework checker.ts readings models verdict.ts|affected.ts|traits.ts history',
  'checkers/properties':
    'catalogue.ts applications sessions locks|queues|counters|sets|registers|listings|watches common',
  nemesis:
    'nemesis.ts|mixture.ts parse-nemesis.ts walk scenarios confirm-hit.ts|heal-all.ts|minority.ts|quorum.ts|schedule.ts|fault-length.ts reach-goal.ts|timeline.ts faults actions fault.ts shuffled-choices.ts random.ts|journal.ts trigger.ts|step.ts|fault-list.ts|capability.ts cluster.ts|defined.ts',
};
