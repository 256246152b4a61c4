import { render } from 'preact';
import { unpackReport } from '../data/report.ts';
import { App } from './app.tsx';
import { readEmbeddedData } from './embedded.ts';
import { isolatePhrases } from './isolate-phrases.tsx';
import { openOn } from './timeline/state.ts';
import { openingViewOf } from './timeline/time-range.ts';
import './base.css';
import './first-screen/first-screen.css';
import './transactions.css';
import './feed.css';
import './definitions.css';

isolatePhrases();
const page = document.getElementById('page')!;
readEmbeddedData()
  .then((data) => {
    const report = unpackReport(data);
    const view = openingViewOf(report);
    if (view !== undefined) openOn(view);
    render(<App report={report} />, page);
  })
  .catch((error: unknown) => {
    page.textContent = `This report cannot be shown (${String(error)}); verdict.json and history.jsonl beside it contain the same data.`;
    throw error;
  });
