/** Pairs of random requests for `programs.mjs`, with phantoms, foreign keys, unique constraints and locks. */
import fc from 'fast-check';
import { all } from './suite.ts';

/** `#` stands for an id, and `@` for a name. */
const statements = [
  'select score from teams where id = #',
  'select size from teams where name = @',
  'select * from teams where id in (#, #) order by id',
  'select score from teams where id = # or name = @ order by id',
  'select score from teams where id = # for update',
  'select count(*) from members where team = #',
  'select sum(points) from members where points > # and name = @',
  'select m.points from teams t left join members m on m.team = t.id where t.id = # order by m.id',
  'select t.size from teams t left join members m on t.id = # and m.team = t.id order by t.id',
  'select score from teams where id in (select team from members where name = @) order by id',
  'select amount from notes where team = # order by id',
  'update teams set score = SEEN where id = #',
  'update teams set size = size + 1 where id = #',
  'update teams set size = (select count(*) from members where team = #) where id = #',
  'update teams set name = @ where id = #',
  'update teams set id = # where id = #',
  'update members set team = # where team = #',
  'update members set points = SEEN where team = # and name = @',
  'insert into teams (id, name, score, size) values (3, @, SEEN, 0)',
  'insert into members (team, name, points) values (#, @, SEEN) returning id',
  'insert into notes (team, amount) values (#, SEEN)',
  'insert into badges (id, team) values (#, #)',
  'delete from teams where id = #',
  'delete from members where team = #',
  'delete from notes where team = #',
];
const domains = { '#': [1, 2, 3, 1], '@': ['ant', 'bee', 'cat', 'Ant'] };

/** Both requests draw from the statements of one theme, or most pairs would not conflict. */
const themes = [
  /^(?!.*(members|notes|badges))/,
  /members|delete from teams/,
  /notes/,
  /score|size/,
  /insert|delete|set id|count/,
];

const stepOf = (theme: RegExp) =>
  fc
    .tuple(
      fc.constantFrom(...statements.filter((text) => theme.test(text))),
      fc.tuple(fc.nat(3), fc.nat(3)),
      fc.boolean(),
      fc.nat(11),
    )
    .map(([template, picks, isPrepared, stop]) => {
      const values: unknown[] = [];
      const text = template.replaceAll(/[#@]/g, (mark) => {
        const value = domains[mark as '#' | '@'][picks[values.length]!];
        values.push(value);
        return isPrepared ? '?' : mark === '@' ? `'${value}'` : String(value);
      });
      return { text, values: isPrepared ? values : [], stops: stop === 0 };
    });

const programOf = (theme: RegExp) =>
  fc.record({
    steps: fc.array(stepOf(theme), { minLength: 3, maxLength: 4 }),
    level: fc.constantFrom('none', 'none', 'read committed', 'repeatable read'),
  });

export const randomRaces = (seed: number, numRuns: number) =>
  fc
    .sample(
      fc.constantFrom(...themes).chain((theme) => fc.tuple(programOf(theme), programOf(theme))),
      { seed, numRuns, unbiased: true },
    )
    .map((pair) =>
      all(
        ...pair.map((one, at) => `${at === 0 ? 'first' : 'second'}?program=${encodeURIComponent(JSON.stringify(one))}`),
      ),
    );
