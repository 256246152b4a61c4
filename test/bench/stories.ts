/**
 * Scores the stories of raft-kv's planted bugs under mixed faults; see `judgeStory`.
 *
 *     npx node test/bench/stories.ts SEED…
 */
import { judgeStory, visibleBugs } from '../harness/diagnosis/truth/ablation.ts';

const total = { runs: 0, untrue: 0, needFault: 0, showNeeded: 0, kindsShown: 0 };
for (const { name } of visibleBugs)
  for (const seed of process.argv.slice(2).map(Number)) {
    const judged = await judgeStory(name, seed);
    if (judged === undefined) continue;
    const { diagnosis, needsFault, needed, shown, showsNeeded, untrue } = judged;
    total.runs++;
    total.untrue += Number(untrue.length > 0);
    total.needFault += Number(needsFault);
    total.showNeeded += Number(showsNeeded);
    total.kindsShown += shown.length;
    const mark = untrue.length > 0 || needsFault !== showsNeeded ? '!' : ' ';
    console.log(
      `${mark} ${name} ${seed} needs [${needed}], shows [${shown}] ${untrue}: ${diagnosis.headline}. ${diagnosis.sentence}`,
    );
  }
console.log(total);
