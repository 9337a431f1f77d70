import { t } from '../text/t';
import { SelectField } from '../ui';
import { ScopeField, venuesOf, type Scope } from '../venues/ScopeField';
import { roles, type Role } from './roles';

/** What a person may do, and where. */
export interface Access {
  role: Role;
  scope: Scope;
}

export const accessBody = ({ role, scope }: Access) => ({ role, venues: role === 'admin' ? [] : venuesOf(scope) });

export function AccessFields({ value: { role, scope }, onChange }: { value: Access; onChange: (access: Access) => void }) {
  return (
    <>
      <SelectField<Role> label={t('Role')} name="role" hint={roles()[role].hint} options={Object.entries(roles()).map(([id, one]) => [id as Role, one.name])} value={role} onChange={(chosen) => onChange({ role: chosen, scope })} />
      {role !== 'admin' && <ScopeField value={scope} onChange={(chosen) => onChange({ role, scope: chosen })} />}
    </>
  );
}
