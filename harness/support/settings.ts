/**
 * Names a setting as the user of the current command can change it. Several commands share the code of a run, but not
 * its flags, so the messages of that code call `setting` and never spell a flag.
 */
import { shellCommand } from './format.ts';

interface Setting {
  readonly noun: string;
  /** Stands for the value. Absent if the flag takes none. */
  readonly placeholder?: string;
  /** The field of a campaign file. */
  readonly field?: string;
}

export const settings = {
  workload: { noun: 'the workload', placeholder: 'NAME', field: 'workloads' },
  nemesis: { noun: 'the list of faults', placeholder: 'FAULTS', field: 'nemeses' },
  environment: { noun: 'the environment', placeholder: 'NAME' },
  network: { noun: 'the network', placeholder: 'NAME', field: 'network' },
  nodes: { noun: 'the number of nodes', placeholder: 'N', field: 'nodes' },
  concurrency: { noun: 'the number of clients', placeholder: 'N', field: 'concurrency' },
  rate: { noun: 'the rate', placeholder: 'N', field: 'rate' },
  'time-limit': { noun: 'the time limit', placeholder: 'DURATION', field: 'time-limit' },
  'progress-within': { noun: 'the progress bound', placeholder: 'DURATION' },
  speed: { noun: 'the speed of the clocks', placeholder: 'N', field: 'speed' },
  option: { noun: "the system's options", placeholder: 'NAME=VALUE', field: 'options' },
  preemptions: { noun: 'the number of preemptions', placeholder: 'N', field: 'preemptions' },
  'all-orders': { noun: 'a search of all orders' },
} as const satisfies Record<string, Setting>;

export type SettingName = keyof typeof settings;

const ofLoad = ['workload', 'concurrency', 'rate', 'time-limit'] as const;
const ofRun = [...ofLoad, 'nodes', 'progress-within', 'option'] as const;

/**
 * The flags that can follow a remedy. `crash` accepts only its own faults and local processes, `replay` keeps the
 * recorded load and faults, and the `--nodes` of `maelstrom` takes names.
 */
export const flagsOf: Readonly<Record<string, readonly SettingName[]>> = {
  run: [...ofRun, 'nemesis', 'environment', 'network', 'speed'],
  crash: ofRun,
  simulate: [...ofRun, 'nemesis'],
  campaign: [...ofRun, 'nemesis', 'environment', 'network', 'speed'],
  replay: ['environment', 'network', 'progress-within', 'option', 'speed'],
  test: ['network'],
  race: ['nemesis', 'environment', 'time-limit', 'option', 'preemptions', 'all-orders'],
  maelstrom: [...ofLoad, 'nemesis', 'environment'],
  system: ['workload', 'environment', 'network'],
  scorecard: ['environment'],
  doctor: ['environment'],
};

/** The command that the user typed, and what it is testing. */
export interface Invocation {
  readonly command: string;
  readonly config?: string | undefined;
  readonly system?: string | undefined;
  readonly workload?: string | undefined;
}

let current: Invocation = { command: 'run' };

/** For a child process that works for this command. */
export const currentInvocation = (): Invocation => current;

/** Applies until the result is disposed. */
export function adviseFor(invocation: Partial<Invocation>): Disposable {
  const before = current;
  current = { ...current, ...invocation };
  return {
    [Symbol.dispose]() {
      current = before;
    },
  };
}

/** A flag of the current command, else a field of its campaign file, else a command line of `owner`. */
export function setting(name: SettingName, value?: string, owner: 'run' | 'race' = 'run'): string {
  const { command, config, system, workload } = current;
  const { noun, placeholder, field }: Setting = settings[name];
  if (flagsOf[command]?.includes(name)) return value === undefined ? `--${name}` : `--${name} ${value}`;
  if (command === 'campaign' && field !== undefined) {
    if (value === undefined) return `'${field}' of a campaign file`;
    return `'${field}: ${value}' in a campaign file`;
  }
  const words = ['faultline', owner];
  if (config !== undefined) words.push('--config', config);
  if (system !== undefined) words.push('--system', system);
  if (owner === 'run' && name !== 'workload') words.push('--workload', workload ?? settings.workload.placeholder);
  const line = [shellCommand(words), `--${name}`, value ?? placeholder ?? []].flat().join(' ');
  return value === undefined ? `${noun} (${line})` : line;
}

/** Where the user has set the value that an error is about. */
export function givenSetting(name: SettingName): string {
  const { field }: Setting = settings[name];
  return current.command === 'campaign' && field !== undefined ? field : `--${name}`;
}
