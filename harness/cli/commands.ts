import { extensions } from '../extensions/index.ts';
import type { CommandEntry, GroupTitle } from './command.ts';

interface CommandGroup {
  readonly title: GroupTitle;
  readonly commands: readonly CommandEntry[];
}

/** In the order of `faultline --help`. */
const coreGroups: readonly CommandGroup[] = [
  {
    title: 'Test a system',
    commands: [
      {
        usage: 'campaign [file]',
        summary: 'search for bugs with many runs, or run those of a YAML file',
        examples: [
          'campaign',
          'campaign --environment docker',
          'campaign --system my-db.yaml --nodes 3',
          'campaign --workload register,lock --nemesis partition,clock',
          'campaign nightly.yaml --junit junit.xml',
        ],
        hasVerdict: true,
        load: async () => (await import('./campaign.ts')).campaign,
      },
      {
        usage: 'run',
        summary: 'run one test: start a cluster, run clients, inject faults, check the history',
        examples: [
          'run --system raft-kv --workload register --nemesis partition',
          'run --system my-db.yaml --workload set --nemesis kill,pause',
        ],
        hasVerdict: true,
        load: async () => (await import('./run.ts')).run,
      },
      {
        usage: 'list [what] [name..]',
        summary: 'list the systems, workloads, faults, planted bugs or models',
        examples: ['list systems', 'list systems raft-kv', 'list faults --json', 'list bugs raft-kv'],
        load: async () => (await import('./list.ts')).list,
      },
    ],
  },
  {
    title: 'Keep findings as tests',
    commands: [
      {
        usage: 'keep <run>',
        summary: 'shrink a violation, and write it as a regression test for your repository',
        examples: ['keep latest', "keep latest --name lost-write --accept 'see ticket 412'"],
        load: async () => (await import('./keep.ts')).keep,
      },
      {
        usage: 'test [findings..]',
        summary: 'replay the kept findings, and fail if one has returned',
        examples: ['test --junit junit.xml'],
        hasVerdict: true,
        load: async () => (await import('./test.ts')).test,
      },
    ],
  },
  {
    title: 'Inspect results',
    commands: [
      {
        usage: 'report <run>',
        summary: 'rebuild or open the report of a stored run',
        examples: ['report latest --open'],
        load: async () => (await import('./report.ts')).report,
      },
      {
        usage: 'serve',
        summary: 'browse stored and running tests in a web browser',
        examples: ['serve'],
        load: async () => (await import('./serve/command.ts')).serve,
      },
      {
        usage: 'runs',
        summary: 'list stored runs, newest first',
        examples: ['runs --verdict violation'],
        ignoresConfig: true,
        load: async () => (await import('./runs.ts')).runs,
      },
      {
        usage: 'replay <what..>',
        summary: 'replay or shrink a run, schedule or seed',
        examples: [
          'replay latest',
          'replay latest --shrink',
          'replay 7 --system raft-kv --workload register --nemesis partition',
        ],
        hasVerdict: true,
        load: async () => (await import('./replay.ts')).replay,
      },
      {
        usage: 'check <file..>',
        summary: 'check a recorded history: from a run, or from another tool with --model',
        examples: [
          'check history.edn --model cas-register',
          'check history.jsonl --model list-append --isolation serializable',
        ],
        hasVerdict: true,
        load: async () => (await import('./check/check.ts')).check,
      },
      {
        usage: 'export <run>',
        summary: 'export a run as a bug report, or for Knossos, Elle, Jepsen or Perfetto',
        examples: ['export latest --format jepsen'],
        load: async () => (await import('./export.ts')).exportRun,
      },
    ],
  },
  {
    title: 'Plug in your system',
    commands: [
      {
        usage: 'init [path]',
        summary:
          'write a system file: for the application here, for a workload, or for a cluster that --command starts',
        examples: [
          'init my-db.yaml --workload register',
          "init my-db.yaml --command './db --port {{clientPort}}'",
          'init',
          'init services/api --openapi docs/api.yaml',
        ],
        load: async () => (await import('./init/init.ts')).loadInit(),
      },
      {
        usage: 'system <action> [file]',
        summary: 'check: start your system, and find the mistakes in its file',
        examples: ['system check', 'system check my-db.yaml'],
        hasVerdict: true,
        load: async () => (await import('./system.ts')).system,
      },
      {
        usage: 'doctor',
        summary: "report what is missing for faults on this machine, or on a system's Compose project or hosts",
        examples: ['doctor', 'doctor --system my-db.yaml'],
        hasVerdict: true,
        load: async () => (await import('./doctor.ts')).doctor,
      },
    ],
  },
  {
    title: 'Other tests',
    commands: [],
  },
  {
    title: 'Manage machines and stores',
    commands: [
      {
        usage: 'merge <stores..>',
        summary: 'merge the shards of a campaign that ran on several machines',
        examples: ['merge shards --junit junit.xml'],
        hasVerdict: true,
        load: async () => (await import('./merge.ts')).merge,
      },
      {
        usage: 'docker <build>',
        summary: 'build the container image for nodes',
        examples: ['docker build'],
        ignoresConfig: true,
        load: async () => (await import('./docker.ts')).docker,
      },
      {
        usage: 'clean',
        summary: 'heal the faults of killed runs, and remove their processes, containers and data',
        examples: ['clean'],
        load: async () => (await import('./clean.ts')).clean,
      },
      {
        usage: 'prune',
        summary: 'delete old runs that passed; failures are kept',
        examples: ['prune'],
        ignoresConfig: true,
        load: async () => (await import('./prune.ts')).prune,
      },
    ],
  },
];

const ofExtensions = extensions.flatMap(({ commands = [] }) => commands);

export const commandGroups: readonly CommandGroup[] = coreGroups
  .map(({ title, commands }) => ({
    title,
    commands: [...commands, ...ofExtensions.filter(({ group }) => group === title)],
  }))
  .filter(({ commands }) => commands.length > 0);

export const commands: readonly CommandEntry[] = commandGroups.flatMap((group) => group.commands);
