import './ui/theme.css';
import { render } from 'preact';
import { App } from './shell/App';
import { guardLeaving } from './shell/leaving';
import { loadLanguage } from './text/t';

await loadLanguage();
guardLeaving();
render(<App />, document.getElementById('console')!);
