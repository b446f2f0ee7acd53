/** `thread-main.ts` with all that it imports, as the text of one ES module. The build makes it. */
export declare const THREAD_PROGRAM: string
