import { z } from 'zod';

/**
 * A short explanation of a failed run: what broke, when, on which nodes and under which fault. It is stored in
 * `verdict.json`, and the terminal, report, campaign and server all display it verbatim.
 *
 * Times are nanoseconds since the start of the run. An operation is identified by the index of its invocation in the
 * history.
 */
const atNs = z.number();

/**
 * The culprit is the operation whose response no correct system would return. Causes make it wrong; witnesses reveal
 * it.
 */
const role = z.enum(['culprit', 'cause', 'witness']);

const storyLine = z.object({
  atNs,
  /** `client 7 adds 84 to s14 at n3: ok`, `n1, n2 and n3 are killed`. */
  text: z.string(),
  /** The operation that the line describes. Absent if it describes a fault. */
  operation: z.number().exactOptional(),
  role: role.exactOptional(),
  /** Lines to show below it: the client, bodies and faults of an HTTP request. */
  details: z.array(z.string()).exactOptional(),
});

const violatedInvariant = z.object({
  name: z.string(),
  /** The SQL, request line or condition. */
  source: z.string().exactOptional(),
  /** The first offending rows, as a table. */
  columns: z.array(z.string()),
  rows: z.array(z.array(z.string())),
  /** The number of all offending rows. */
  count: z.number(),
  /** The rows, from 0, that the story's requests match by value. If none, the story has the last requests. */
  matchedRows: z.array(z.number()),
});

/** The times of all anomalies of the same kind, counted in buckets of equal length. */
const histogram = z.object({ fromNs: atNs, toNs: atNs, counts: z.array(z.number()) });

/** The nodes of the counterexample. */
const association = z.object({
  /** The only fault of the run, if it began before the violation: `kill`. It need not be the cause. */
  fault: z.string().exactOptional(),
  nodes: z.array(z.string()),
  /** The number of anomalies on these nodes. */
  fitting: z.number(),
  /** The total number of anomalies. */
  affected: z.number(),
});

/** Present if the violation is expected, because the system's documentation guarantees nothing stronger. */
const expected = z.object({ why: z.string(), source: z.string() });

/**
 * Incremented when stored diagnoses may be wrong, so that reports recompute them. Before 2, they could invent a
 * reconnection. Before 3, they could cite a failed addition as missing. Before 4, they named faults by correlation.
 * Before 5, they could call a failed start a kill, and the writes that a lagging replica missed lost. Before 6, they
 * left out changes of leader, and called a deleted key that returned a lost write. Before 7, they left out the other
 * kinds of violation that clients saw. Before 8, they could rewrite values, and left out the write that was read.
 */
export const diagnosisRevision = 8;

/** From the last correct observation to the first wrong one. */
const proof = z.object({ fromNs: atNs, toNs: atNs });

/** The fields are those of a diagnosis. Before revision 7, it had only a kind and a headline. */
export const otherFailureSchema = z.object({
  kind: z.string(),
  headline: z.string(),
  checker: z.string().exactOptional(),
  story: z.array(storyLine).exactOptional(),
  proof: proof.exactOptional(),
  messages: z.array(z.string()).exactOptional(),
  /** All of its operations also show a kind that is at least as severe: another checker has other words for it. */
  isRestatement: z.literal(true).exactOptional(),
});

export const diagnosisSchema = z.object({
  /** See `diagnosisRevision`; missing in revision 1. */
  revision: z.number().exactOptional(),
  /** The checker that proved it. */
  checker: z.string().exactOptional(),
  /** The kind of failure, independent of keys, nodes and counts: `lost write`. */
  kind: z.string(),
  /** At most a dozen words: `184 acknowledged writes were lost`. */
  headline: z.string(),
  /** When and on which node it showed, and which faults were active. */
  sentence: z.string(),
  /** An explainer threw, so this only repeats the findings. `headline` has the error. */
  isFallback: z.literal(true).exactOptional(),
  /** What the nodes said in each crash, logged error or failed assertion. Absent if one of them said nothing. */
  messages: z.array(z.string()).exactOptional(),
  /** One of each other kind, the most severe first. These may be other bugs. */
  otherFailures: z.array(otherFailureSchema).exactOptional(),
  expected: expected.exactOptional(),
  association: association.exactOptional(),
  invariant: violatedInvariant.exactOptional(),
  /** After a crash point, line by line: the last file operations, what was discarded, and the consequences. */
  crashTrace: z.array(z.string()).exactOptional(),
  /** After a crash point: only writes from after the recovery were lost, in the power loss that ended the run. */
  followsRecovery: z.literal(true).exactOptional(),
  /** In time order. Up to 15 lines about operations and faults, or more for an invariant, besides leaders and log events. */
  story: z.array(storyLine),
  /** The operations of the counterexample in time order. */
  operations: z.array(z.object({ operation: z.number(), role })),
  affected: z.object({
    /** `lost writes` */
    what: z.string(),
    count: z.number(),
    histogram,
  }),
  /** Absent if the failure has no time. */
  proof: proof.exactOptional(),
  /** The interval of the run that contains the counterexample. */
  window: z.object({ fromNs: atNs, toNs: atNs }),
});

export type Diagnosis = z.infer<typeof diagnosisSchema>;
export type OtherFailure = z.infer<typeof otherFailureSchema>;
export type Expected = z.infer<typeof expected>;
export type StoryLine = z.infer<typeof storyLine>;
export type ViolatedInvariant = z.infer<typeof violatedInvariant>;
export type Role = z.infer<typeof role>;
export type Histogram = z.infer<typeof histogram>;
export type Association = z.infer<typeof association>;

/** Every kind of failure in a run, the headline's first. */
export const failuresIn = (diagnosis: Diagnosis | undefined): OtherFailure[] =>
  diagnosis === undefined ? [] : [diagnosis, ...(diagnosis.otherFailures ?? [])];
