/** Whether this page was served by the operations listener, which has a file of its own in place of this one. */
export const operators = false;
