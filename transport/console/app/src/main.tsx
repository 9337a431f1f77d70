import './ui/theme.css';
import { render } from 'preact';
import { App } from './shell/App';
import { loadLanguage } from './text/t';

await loadLanguage();
render(<App />, document.getElementById('console')!);
