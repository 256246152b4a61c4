/**
 * The runs of the default campaign, which is called the search. Breadth comes first (`opening-runs.ts`). After that, each
 * run has the kind, the workloads, the cluster size, the options and the faults that have been tried least.
 */
import { type FaultSpec, walkBaseFaults, walkName } from '../../../nemesis/fault-list.ts';
import type { OptionDeclaration } from '../../../system-under-test/contract/options.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { declaredSystem } from '../../config/systems.ts';
import { outlivesRun } from '../../environments/catalogue.ts';
import { hasElectingRole } from '../../run/availability/needs.ts';
import { defaults } from '../../run/plan.ts';
import { defined } from '../../support/defined.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { allowedOptions, allowsFault } from '../../workloads/exclusions.ts';
import { hasLeaderAndFollowers } from '../../workloads/fault-obstacles.ts';
import { canShare } from '../../workloads/sharing.ts';
import { aimedRuns } from './aimed-runs.ts';
import type { CampaignOverrides } from './campaign-file.ts';
import { loadOf, manyKeys } from './clients.ts';
import { type DefaultRun, matrixWorkloads, setupOf, timeLimitMsOf } from './default-matrix.ts';
import { contextOf, type RunSetup } from './drawn-run.ts';
import { Exploration } from './exploration.ts';
import { LeastTried } from './least-tried.ts';
import { openingRuns } from './opening-runs.ts';
import { possibleCompanions, searchedWorkloads } from './searched-workloads.ts';
import { searchedSizes, sizeWeights } from './sizes.ts';
import { pickFaults, scenarioFaults } from './walk-faults.ts';

/** False if the user has chosen the faults, if the cluster already exists, and for an application. */
export function isSearchable(overrides: CampaignOverrides): boolean {
  const { system: name = defaults.system, environment, settings } = overrides;
  if (settings?.nemeses !== undefined || outlivesRun(environment)) return false;
  const { application, stdio } = declaredSystem(name);
  return (application ?? stdio) === undefined && matrixWorkloads(overrides).length > 0;
}

/** Never ends. The seed alone determines it, so all shards have the same. */
export function* searchRuns(overrides: CampaignOverrides, seed: number): Generator<DefaultRun, never> {
  yield* openingRuns(overrides);
  const search = new Search(overrides, seed);
  yield search.walkOfSteps();
  for (;;) yield search.next();
}

/** Four raised the CPU time of a walk by three quarters, which could go to another cluster. Scenarios need only one workload. */
const maxCompanions = { steps: 2, scenarios: 0 };
const walkMs = 36_000;

class Search {
  readonly #overrides: CampaignOverrides;
  readonly #system: System;
  readonly #workloads: readonly string[];
  readonly #sizes: readonly number[];
  readonly #aimed: readonly DefaultRun[];
  readonly #tried: LeastTried;
  /** Without any results. A campaign in real time replaces its choices; see `Steering`. */
  readonly #exploration: Exploration;

  constructor(overrides: CampaignOverrides, seed: number) {
    const system = declaredSystem(overrides.system ?? defaults.system);
    this.#overrides = overrides;
    this.#system = system;
    this.#workloads = searchedWorkloads(overrides);
    this.#sizes = searchedSizes(system);
    this.#aimed = aimedRuns(overrides);
    this.#tried = new LeastTried(seed);
    this.#exploration = new Exploration(seed);
  }

  next(): DefaultRun {
    const weights = { steps: 3, scenarios: this.#scenarioWeight, aimed: Math.min(1.5, 0.3 * this.#aimed.length) };
    const choices = (['steps', 'scenarios', 'aimed'] as const).filter((kind) => weights[kind] > 0);
    const kind = this.#tried.pick({ subject: 'kind of run', choices, weightOf: (one) => weights[one] });
    if (kind === 'aimed') return this.#aimedRun();
    return kind === 'steps' ? this.walkOfSteps() : this.#walkOfScenarios();
  }

  walkOfSteps(): DefaultRun {
    const setup = this.#setup('steps', this.#workloads);
    return this.#withData(this.#walk('steps', setup, pickFaults(this.#tried, setup)));
  }

  #walkOfScenarios(): DefaultRun {
    const basic = this.#workloads.filter((name) => workloadNamed(name).traits?.isBasic);
    const setup = this.#setup('scenarios', basic.length > 0 ? basic : this.#workloads);
    return this.#walk('scenarios', setup, scenarioFaults(setup));
  }

  /** The scenarios were written for nodes that elect their leader themselves, which roles often do not. */
  get #scenarioWeight(): number {
    if (this.#system.topology !== undefined) return hasElectingRole(this.#system) ? 1 : 0;
    const { nodes } = setupOf(this.#overrides, '', Math.max(...this.#sizes));
    return hasLeaderAndFollowers(this.#system, nodes) ? 2 : 0;
  }

  #aimedRun(): DefaultRun {
    const runAt = (at: number): DefaultRun => defined(this.#aimed[at], 'the choice is an index');
    const weightOf = (at: number): number => Math.min(1, walkMs / timeLimitMsOf(runAt(at)));
    const run = runAt(this.#tried.pick({ subject: 'aimed run', choices: [...this.#aimed.keys()], weightOf }));
    return run.isFailover ? run : this.#withOptions(run, run.faults);
  }

  #setup(kind: string, workloads: readonly string[]): RunSetup {
    // The others also run as companions, and the basic ones are best at showing what faults cause.
    const weightOf = (name: string): number => {
      const workload = workloadNamed(name);
      if (!canShare(this.#system, workload)) return 3;
      return workload.traits?.isBasic || name === manyKeys ? 2 : 0.2;
    };
    const workload = this.#tried.pick({ subject: `workload of ${kind}`, choices: workloads, weightOf });
    const nodes = this.#tried.pick({
      subject: `nodes of ${kind}`,
      choices: this.#sizes,
      // Few scenarios are for an even number of nodes.
      weightOf: (size) => (kind === 'scenarios' && size % 2 === 0 ? 0.3 : (sizeWeights.get(size) ?? 1)),
    });
    return this.#withOptions({ ...setupOf(this.#overrides, workload, nodes), canSkipFaults: true }, []);
  }

  #withOptions<Setup extends RunSetup>(setup: Setup, faults: readonly FaultSpec[]): Setup {
    const drawn = this.#values(Object.entries(this.#system.options), 2, setup.workload);
    const names = faults.map(({ name }) => name);
    return { ...setup, options: allowedOptions(drawn, contextOf(setup), names) };
  }

  /** The options of the workload, unless the system has one of the same name. */
  #withData(run: DefaultRun): DefaultRun {
    const { options = {}, isOwn } = workloadNamed(run.workload);
    if (isOwn) return run;
    const own = Object.entries(options).filter(([name]) => !Object.hasOwn(this.#system.options, name));
    const padsValues =
      own.some(([name]) => name === 'value-bytes') &&
      (run.workload === manyKeys || this.#tried.pick({ subject: 'padded values', choices: [true, false] }));
    return { ...run, options: { ...this.#values(own, 1, run.workload), ...run.options }, padsValues };
  }

  /** Omits the defaults. `odds` is the weight of each other value. */
  #values(options: readonly [string, OptionDeclaration][], odds: number, workload: string): Record<string, string> {
    const values = options.flatMap(([name, { default: usual, worthTrying = [] }]) => {
      const value = this.#tried.pick({
        subject: `option ${name}`,
        choices: [...new Set([usual, ...worthTrying])],
        weightOf: (one) => (one === usual ? 1 : odds),
        beside: [workload],
      });
      return value === usual ? [] : [[name, value]];
    });
    return Object.fromEntries(values);
  }

  #walk(purpose: 'steps' | 'scenarios', setup: RunSetup, faults: readonly FaultSpec[]): DefaultRun {
    const { system, workload, nodes } = setup;
    const canWalk = allowsFault(walkName, contextOf(setup)) && faults.some(({ name }) => walkBaseFaults.includes(name));
    const walk = { name: walkName, variant: this.#exploration.variantFor(purpose, nodes) };
    const run = { ...setup, purpose, faults: canWalk ? [walk, ...faults] : faults };
    const choices = possibleCompanions(run, this.#workloads);
    // A workload that has not met these faults yet comes first. All walks have the basic ones.
    const beside = faults.map(({ name }) => name).filter((name) => !walkBaseFaults.includes(name));
    // One node has no elections to wait for.
    const seconds = nodes === 1 && system.topology === undefined ? 16 : walkMs / 1000;
    return {
      ...run,
      companions: this.#tried.pickSome(maxCompanions[purpose], { subject: 'companion', choices, beside }),
      clientsFor: (rate) => loadOf(workload, nodes, rate),
      load: { ...loadOf(workload, nodes, this.#overrides.settings?.rate), 'time-limit': `${seconds}s` },
    };
  }
}
