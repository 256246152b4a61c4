/**
 * The layers of the source, from top to bottom. Within a folder, an entry may import only the entries after it; entries
 * joined by `|` may not import each other. ARCHITECTURE.md shows this table.
 */
export const layers: Readonly<Record<string, string>> = {
  '.': 'harness checkers|nemesis|system-under-test',
  harness:
    'package cli api serve campaign race system-check run report environments simulator|tracer processes databases network cluster diagnosis store schedule config in-process client workloads support',
  'harness/databases':
    'track.ts services proxy catalogue.ts mysql|postgres|redis descriptor.ts existing-dialect.ts sql tracking drivers statements',
  'harness/simulator': 'clients programs lockstep runtime core',
  'harness/environments': 'catalogue.ts compose|docker|external|local|simulated|ssh control|engine|maelstrom',
  'system-under-test': 'catalogue.ts|load-one.ts reference plug-in define kit contract',
  'system-under-test/reference': '*',
  'system-under-test/kit': 'coordination|atomic-commit service consensus node client world',
  checkers:
    'index.ts check.ts|follow parallel user-model races|properties transactions sequential linearizability framework models checker.ts verdict.ts|affected.ts|traits.ts history',
  'checkers/properties': 'catalogue.ts applications sessions locks|queues|counters|sets|listings|watches common',
  nemesis:
    'nemesis.ts|mixture.ts parse-nemesis.ts walk scenarios confirm-hit.ts|heal-all.ts|minority.ts|quorum.ts|schedule.ts|fault-length.ts reach-goal.ts|timeline.ts faults actions fault.ts shuffled-choices.ts random.ts|journal.ts trigger.ts|step.ts|fault-list.ts|capability.ts cluster.ts|defined.ts',
};

/** The table as text. `*` stands for entries that are all independent of each other. */
export const diagram = (): string =>
  Object.entries(layers)
    .map(([folder, row]) => {
      const lines = [`${folder}/`.padEnd(30)];
      for (const [at, layer] of row.split(' ').entries()) {
        const text = `${at === 0 ? '' : ' → '}${layer === '*' ? 'no entry imports another' : layer.replaceAll('|', ' | ')}`;
        if (lines.at(-1)!.length + text.length > 120) lines.push(' '.repeat(29));
        lines[lines.length - 1] += text;
      }
      return lines.join('\n');
    })
    .join('\n');
