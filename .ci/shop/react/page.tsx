// The guide's component in a page that can show and hide it.
import { StrictMode, useState } from 'react';
import { createRoot } from 'react-dom/client';
import { Sale } from '../guide/Sale.js';

function Page() {
  const [shown, show] = useState(true);
  const [booked, setBooked] = useState<string[]>([]);
  return (
    <main>
      <h1>A shop in React</h1>
      <button onClick={() => show(!shown)}>{shown ? 'Hide the seats' : 'Show the seats'}</button>
      <output>{booked.join(' ')}</output>
      {shown && <Sale user="ada" onBook={(booking) => setBooked((before) => [...before, booking.booking_id])} />}
    </main>
  );
}

createRoot(document.getElementById('root')!).render(<StrictMode><Page /></StrictMode>);
