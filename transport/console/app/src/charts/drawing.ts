// The screens that need the designer or its templates. They are a script of their own, which OnDemand.tsx loads.
import '../main'; // makes esbuild keep all of the console in one chunk, which build.js relies on

export { DesignPage } from './DesignPage';
export { NewChart } from './NewChart';
