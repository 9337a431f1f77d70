// The types of @usherhq/usher/designer. docs/console/designer.md#embed-the-designer describes it.
export * from './element.js';

/**
 * Loads the designer from a node, such as `https://tickets.example.com`, and resolves once `<usher-chart-designer>` is defined. If it
 * rejects, it can be called again. It does nothing if the element is defined already, or outside a browser.
 */
export function loadDesigner(server: string | URL): Promise<void>;
