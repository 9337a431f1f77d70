/** The languages that have a file in texts. build.js defines it. */
declare const LANGUAGES: string[];
