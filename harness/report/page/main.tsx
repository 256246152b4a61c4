import { render } from 'preact';
import { unpackReport } from '../data/report.ts';
import { App } from './app.tsx';
import { readEmbeddedData } from './embedded.ts';
import './base.css';
import './first-screen/first-screen.css';
import './transactions.css';
import './feed.css';
import './definitions.css';

const page = document.getElementById('page')!;
readEmbeddedData()
  .then((data) => render(<App report={unpackReport(data)} />, page))
  .catch((error: unknown) => {
    page.textContent = `This report cannot be shown (${String(error)}); verdict.json and history.jsonl beside it contain the same data.`;
    throw error;
  });
