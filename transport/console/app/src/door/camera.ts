// Reads QR codes from the phone's back camera.
import { BASE } from '../api/base';
import { t } from '../text/t';
import type { createDecoder } from './decoder';
import type { Sightings } from './sightings';

/** Milliseconds between two frames that are decoded. */
const INTERVAL = 100;

export interface Watching {
  video: HTMLVideoElement;
  sightings: Sightings;
  onCode: (text: string) => void;
  onStarted: (track: MediaStreamTrack) => void;
}

/** Runs the camera until it is stopped. It rejects with an error that staff can act on. */
export async function watch({ video, sightings, onCode, onStarted }: Watching, abort: AbortSignal): Promise<void> {
  if (!isSecureContext) throw new Error(t('Browsers allow the camera only over HTTPS. Open the console at an https:// address, or use a hand scanner.'));
  const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: 'environment', width: { ideal: 1280 }, height: { ideal: 720 } } }).catch((error: Error) => {
    throw new Error(whyNoCamera(error));
  });
  const [track] = stream.getVideoTracks();
  abort.addEventListener('abort', () => track.stop());
  try {
    if (abort.aborted) return;
    video.srcObject = stream;
    const [decoder] = await Promise.all([loadDecoder(), video.play()]);
    onStarted(track);
    while (!abort.aborted) {
      if (track.readyState === 'ended') throw new Error(t('The camera has stopped. Start it again.'));
      const codes = await decoder.detect(video).catch(() => []); // a frame may not be ready
      const text = sightings.next(inView(codes, video), performance.now());
      if (text && !abort.aborted) onCode(text);
      await new Promise((resolve) => setTimeout(resolve, INTERVAL));
    }
  } finally {
    track.stop();
  }
}

/** Returns the codes that staff can see, the one nearest to the middle first. The screen shows only a part of the picture. */
function inView(codes: { rawValue: string; boundingBox: DOMRectReadOnly }[], video: HTMLVideoElement): string[] {
  const scale = Math.max(video.clientWidth / video.videoWidth, video.clientHeight / video.videoHeight);
  return codes
    .map(({ rawValue, boundingBox: box }) => ({ rawValue, x: Math.abs(box.x + (box.width - video.videoWidth) / 2), y: Math.abs(box.y + (box.height - video.videoHeight) / 2) }))
    .filter(({ x, y }) => x * scale <= video.clientWidth / 2 && y * scale <= video.clientHeight / 2)
    .sort((a, b) => Math.hypot(a.x, a.y) - Math.hypot(b.x, b.y))
    .map(({ rawValue }) => rawValue);
}

async function loadDecoder() {
  try {
    const module: { createDecoder: typeof createDecoder } = await import(BASE + DECODER.script);
    return await module.createDecoder(BASE + DECODER.wasm);
  } catch {
    throw new Error(t('The code reader could not be loaded. Connect the phone, and reload the page.'));
  }
}

function whyNoCamera({ name }: Error): string {
  if (name === 'NotAllowedError') return t('The browser may not use the camera. Allow it in the settings of this site, and start it again.');
  if (name === 'NotFoundError' || name === 'OverconstrainedError') return t('This device has no camera. Use a hand scanner, or search by name.');
  return t('The camera could not be started. Close other apps that use it, and start it again.');
}
