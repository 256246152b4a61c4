/** All that an extension can add to the core. */

import type { System } from '../../system-under-test/contract/system.ts';
import type { ShardMerger } from '../campaign/merge/shard-merger.ts';
import type { EntryPlanner } from '../campaign/planning/job-plan.ts';
import type { CampaignRecord } from '../campaign/record/record.ts';
import type { Conclusion } from '../campaign/summary/conclusion.ts';
import type { Args, CommandEntry, GroupTitle } from '../cli/command.ts';
import type { ExactReplayer } from '../cli/exact-replayer.ts';
import type { ProjectDrafter } from '../cli/init/init.ts';
import type { ExecutorFlags } from '../cli/remote-execution.ts';
import type { RunPlan } from '../config/request.ts';
import type { Explainer } from '../diagnosis/run-facts.ts';
import type { EnvironmentDescriptor } from '../environments/cluster/descriptor.ts';
import type { RunningCluster } from '../environments/cluster/environment.ts';
import type { StdioNetwork } from '../environments/cluster/stdio.ts';
import type { WireProtocols } from '../environments/services/wire-protocols.ts';
import type { StoreWatcher } from '../report/overview/updates.ts';
import type { Driver } from '../run/driver.ts';
import type { JobKind } from '../run/jobs/job.ts';
import type { Observer } from '../run/observer.ts';
import type { RunRecord } from '../store/run-record.ts';
import type { Time } from '../support/time.ts';

/**
 * Every command loads all of these objects. So the file that declares one imports little but types, and its members
 * import their code when they are called.
 */
export interface Extension {
  readonly commands?: readonly (CommandEntry & { readonly group: GroupTitle })[];
  /** For `faultline init`. */
  readonly drafter?: () => Promise<ProjectDrafter>;
  readonly wireProtocols?: () => Promise<WireProtocols>;
  readonly stored?: StoredReader;
  readonly environments?: readonly EnvironmentDescriptor[];
  readonly exactReplayer?: ExactReplayer;
  /** For `faultline serve`: follows the extension's records in a store. */
  watchStore?(store: string): Promise<StoreWatcher>;
  /** Replaces the driver of a run with this plan. It may reject with a `UsageError`. */
  driver?(plan: RunPlan): Promise<Driver> | undefined;
  /** New ones for each attempt at a run. */
  observers?(plan: RunPlan): Promise<readonly Observer[]> | undefined;
  /** For `system check`, after the setup. */
  systemCheck?(system: System): Promise<SystemCheck | undefined>;
  /** `Driver.explain`, for a stored run that its driver has driven. */
  explainer?(run: RunRecord): Promise<Explainer> | undefined;
  readonly jobKind?: () => Promise<JobKind>;
  /** Loaded only for a campaign with an entry that lists no runs. */
  readonly entryPlanner?: () => Promise<EntryPlanner>;
  conclusion?(record: CampaignRecord): Promise<Conclusion> | undefined;
  readonly shardMerger?: () => Promise<ShardMerger>;
  readonly executor?: ExecutorFlags;
  readonly stdioSystems?: StdioSystems;
  /** For `check` without a model or a workload: the model that a history file needs, if its place shows that. */
  modelFor?(file: string, args: Args): Promise<string | undefined>;
  /** For `prune`: removes what the extension keeps in a store for runs that no longer exist. */
  tidyStore?(store: string): Promise<void>;
}

/** Systems with `System.stdio`. The name of one is `prefix`, followed by the command of its nodes. */
export interface StdioSystems {
  readonly prefix: string;
  /** @throws UsageError */
  commandIn(name: string): readonly string[];
  /** @throws UsageError */
  systemNamed(name: string): System;
  network(): Promise<StdioNetwork>;
}

export interface SystemCheck {
  /** States what holds if it passes. */
  readonly title: string;
  /** @throws SystemFileError */
  run(running: RunningCluster, time: Time, signal: AbortSignal): Promise<void>;
}

/** Opens the directories of a store that hold no run. Both methods may reject with a `UsageError`. */
export interface StoredReader {
  /** As `kindOf` returns it. */
  readonly kind: string;
  page(directory: string, css: string): Promise<string>;
  /** Resolves to the exit code of `faultline replay`. */
  replay(directory: string, args: Args): Promise<number>;
}
