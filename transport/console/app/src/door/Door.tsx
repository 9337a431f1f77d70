import { useEffect } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { ChooseEvent } from './ChooseEvent';
import { startHousekeeping } from './housekeeping';
import { keepFiles } from './offline';
import { Scanner } from './Scanner';
import { setting } from './storage';
import './door.css';

// A phone that has been used at a door sends pending scans and deletes old guest lists, whichever screen it opens next.
if (setting('used')) startHousekeeping();

export function Door() {
  const [location] = useLocation();
  useEffect(() => {
    setting('used', 'yes');
    startHousekeeping();
    void keepFiles();
  }, []);
  const eventId = location.split('/')[2]?.replace(/%3A/gi, ':');
  return eventId ? <Scanner key={eventId} eventId={eventId} /> : <ChooseEvent />;
}
