/** The languages that have a file in texts. build.js defines it. */
declare const LANGUAGES: string[];

/** The addresses of the QR decoder's files, with their versions. */
declare const DECODER: { script: string; wasm: string };
