import { mapUnit, publishedUnit, toChart } from '../model/chart';
import type { Design } from '../model/design';
import { memo } from '../model/memo';
import { drawingProblems } from './drawings';
import type { DesignProblem } from './finding';
import { areaProblems, categoryListProblems, chartProblems, doubledIds, floorProblems, sectionListProblems } from './parts';
import { placeProblems } from './places';
import { categoryNames, categoryProblems, doubledLabels, labelProblems, lookalikeLabels, rowProblems, valueProblems } from './seats';

/** Returns the errors of a design, and then its warnings. The server accepts the chart of a design without errors. */
export const findProblems = memo((design: Design): readonly DesignProblem[] => {
  const [chart, unit, categories] = [toChart(design), publishedUnit(design), categoryNames(design.categories)];
  // Rounded, because the scale changes a little with many edits, and each change voids what is cached.
  const scale = Number((unit / mapUnit(chart)).toPrecision(2));
  const problems = [
    ...chartProblems(design, chart),
    ...categoryListProblems(design.categories),
    ...floorProblems(design, chart),
    ...sectionListProblems(design),
    ...design.sections.flatMap((section) => [
      ...categoryProblems(section, categories),
      ...doubledLabels(section, design.storedDoubles),
      ...labelProblems(section),
      ...rowProblems(section),
      ...valueProblems(section, unit),
    ]),
    ...lookalikeLabels(design),
    ...areaProblems(design, chart),
    ...doubledIds(design),
    ...placeProblems(design, scale),
    ...drawingProblems(design, unit),
  ];
  return [...problems.filter(({ severity }) => severity === 'error'), ...problems.filter(({ severity }) => severity === 'warning')];
});
