export { $topic_Topic as Topic, $topic_SideTopic as SideTopic, $topic_CountsTopic as CountsTopic, $topic_TicketTopic as TicketTopic, $topic_EventTopic as EventTopic } from '../usher.js';
