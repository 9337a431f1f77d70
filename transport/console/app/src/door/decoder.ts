// The QR decoder. It is a bundle of its own, which only the camera loads.
import { BarcodeDetector, prepareZXingModule } from 'barcode-detector/ponyfill';

/** Returns a decoder, once its WebAssembly has loaded. Without `locateFile`, the library would load that from a CDN. */
export async function createDecoder(wasm: string): Promise<BarcodeDetector> {
  await prepareZXingModule({ overrides: { locateFile: () => wasm }, fireImmediately: true });
  return new BarcodeDetector({ formats: ['qr_code'] });
}
