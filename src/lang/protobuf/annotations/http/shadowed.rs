//! Finds new routes that completely shadow a route of another method, and routes that swapped places.
//!
//! When two routes match, gateways disagree on whether the first, the last or the most specific
//! wins. Partial overlaps, such as a new `/orders/search` next to `/orders/{id}`, are common and
//! only count if their order changes. Routes are only compared if one [`Gateway`] serves both.

use std::cell::OnceCell;
use std::rc::Rc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::gateways::Gateway;
use super::route::{Route, has_route, routes};
use crate::compiler::schema::{ElementId, Pool};
use crate::model::OldNew;

/// The total budget for route comparisons, in path bytes. This is enough to compare about 2,000 new
/// routes with 2,000 old routes.
const MAX_WORK: usize = 1_000_000_000;

/// The fixed cost of comparing two routes, regardless of path length.
const WORK_PER_COMPARISON: usize = 50;

/// The result of [`shadowed_routes`].
#[derive(Debug, Default)]
pub struct ShadowedRoutes {
    /// One entry per shadowing route, naming the first route it shadows.
    pub shadowings: Vec<Shadowing>,
    /// The methods that were skipped because there are too many routes.
    pub unchecked: Vec<ElementId>,
}

/// A new or widened route that matches every request to an existing route, or is identical to another new
/// one. Both method ids refer to the new version.
#[derive(Clone, Debug)]
pub struct Shadowing {
    /// The method with the new route.
    pub method: ElementId,
    /// The new route: `GET /v1/orders/{key=**}`.
    pub route: String,
    /// The method that may become unreachable.
    pub shadowed_method: ElementId,
    /// The shadowed route, as declared in the old version, if that has it.
    pub shadowed_route: String,
    /// A request that matches both routes: `GET /v1/orders/abc/total`.
    pub request: String,
    /// Whether the two routes match the same requests.
    pub is_identical: bool,
}

impl Shadowing {
    fn new((method, route): (ElementId, &Route), (other, shadowed): (ElementId, &Route)) -> Self {
        Self {
            method,
            route: route.to_string(),
            shadowed_method: other,
            shadowed_route: shadowed.to_string(),
            request: shadowed.request(shadowed.path.example()),
            is_identical: shadowed.covers(route),
        }
    }
}

/// Finds new or widened routes that start to shadow an existing route of another method of the same
/// gateway. An existing route is one that one of the `old_methods` had, and still serves. Of two identical new routes,
/// the one that comes later in `methods` shadows the other.
///
/// `methods` lists the methods that were added or whose options changed. `old_version_of` must
/// accept any method in the new version.
pub fn shadowed_routes(
    pools: OldNew<&Pool>,
    old_methods: &[ElementId],
    methods: &[ElementId],
    old_version_of: impl Fn(ElementId) -> Option<ElementId>,
) -> ShadowedRoutes {
    let mut routed = methods.to_vec();
    routed.retain(|id| pools.new.method(*id).is_some_and(has_route));
    if routed.is_empty() {
        return ShadowedRoutes::default();
    }

    let mut search = ShadowSearch::new(pools, old_methods, &routed, &old_version_of);
    let mut result = ShadowedRoutes::default();
    for method in routed {
        match search.shadowings_by(method, old_version_of(method)) {
            Ok(shadowings) => result.shadowings.extend(shadowings),
            Err(TooManyRoutes) => result.unchecked.push(method),
        }
    }
    result
}

/// Returns the old methods with a route that a method of another name has gained.
pub fn methods_with_taken_routes(pools: OldNew<&Pool>) -> HashSet<ElementId> {
    let OldNew { old, mut new } = pools.map(|pool| {
        let mut methods: HashMap<_, Vec<_>> = HashMap::default();
        for id in pool.method_ids() {
            for route in routes_of(pool, id) {
                let key = (example_request(&route), pool.full_name(id));
                methods.entry(key).or_default().push(id);
            }
        }
        methods
    });

    new.retain(|key, _| !old.contains_key(key));
    let gained: HashSet<_> = new.keys().map(|(request, _)| request).collect();
    let taken = old
        .iter()
        .filter(|((request, _), _)| gained.contains(request));
    taken.flat_map(|(_, ids)| ids).copied().collect()
}

/// Identifies a route, whatever its variables are called.
fn example_request(route: &Route) -> String {
    format!("{} {}", route.method, route.path.example())
}

/// A route that moved behind an overlapping route of the same service.
pub struct Reordering {
    pub method: OldNew<ElementId>,
    pub route: String,
    /// The method that now comes first, in the new version.
    pub other_method: ElementId,
    pub other_route: String,
}

/// Finds overlapping routes that swapped places, within the work budget. `methods` lists the matched
/// methods of each service in their new order.
pub fn reordered_routes(pools: OldNew<&Pool>, methods: &[OldNew<ElementId>]) -> Vec<Reordering> {
    let services = |ids: &OldNew<ElementId>| pools.zip(*ids).map(|(pool, id)| pool.enclosing(id));
    let old_position = |ids: &OldNew<ElementId>| match ids.old {
        ElementId::Method(_, index) => Some(index),
        _ => None,
    };

    let mut allowance = WorkAllowance { left: MAX_WORK };
    let mut reorderings = Vec::new();
    let by_service = methods.chunk_by(|left, right| services(left) == services(right));
    for methods in by_service.filter(|methods| !methods.is_sorted_by_key(old_position)) {
        let mut preceding: Vec<(&OldNew<ElementId>, Route)> = Vec::new();
        for method in methods {
            for route in kept_routes(pools, *method) {
                if allowance.spend(&route, preceding.len()).is_err() {
                    return reorderings;
                }
                let swapped = preceding.iter().find(|(other, other_route)| {
                    old_position(other) > old_position(method) && other_route.overlaps(&route)
                });
                reorderings.extend(swapped.map(|(other, other_route)| Reordering {
                    method: *method,
                    route: route.to_string(),
                    other_method: other.new,
                    other_route: other_route.to_string(),
                }));
                preceding.push((method, route));
            }
        }
    }
    reorderings
}

/// Returns the old routes that a method still serves.
fn kept_routes(pools: OldNew<&Pool>, method: OldNew<ElementId>) -> Vec<Route> {
    let OldNew { mut old, new } = pools.zip(method).map(|(pool, id)| routes_of(pool, id));
    old.retain(|route| new.iter().any(|new| new.covers(route)));
    old
}

/// An index of the routes of the gateways that may have gained routes.
struct ShadowSearch<'p> {
    pools: OldNew<&'p Pool>,
    /// The old routes, by the gateway that serves their method in the new version.
    old_routes: HashMap<Gateway, Vec<ServedRoute>>,
    /// The first new route with each [example request](example_request).
    new_routes: HashMap<(Gateway, String), NewRoute>,
    allowance: WorkAllowance,
}

/// A method, and a route that it has gained.
type NewRoute = (ElementId, Rc<Route>);

/// A route of the old version.
struct ServedRoute {
    route: Route,
    old_method: ElementId,
    /// The new version of `old_method`, or `None` if it was removed.
    new_method: Option<ElementId>,
    /// Caches [`Self::current_method`], which is computed lazily because few routes need it.
    current_method: OnceCell<Option<ElementId>>,
}

impl ServedRoute {
    /// Returns the new version of the method if it still serves this entire route.
    fn current_method(&self, new_pool: &Pool) -> Option<ElementId> {
        *self.current_method.get_or_init(|| {
            let method = self.new_method?;
            let new_routes = routes_of(new_pool, method);
            if new_routes.iter().any(|new| new.covers(&self.route)) {
                Some(method)
            } else {
                None
            }
        })
    }
}

impl<'p> ShadowSearch<'p> {
    /// Collects the old routes of the gateways that serve `methods`.
    fn new(
        pools: OldNew<&'p Pool>,
        old_methods: &[ElementId],
        methods: &[ElementId],
        old_version_of: impl Fn(ElementId) -> Option<ElementId>,
    ) -> Self {
        let mut old_routes: HashMap<Gateway, Vec<ServedRoute>> = methods
            .iter()
            .flat_map(|&method| Gateway::of_method(pools.new, method))
            .map(|gateway| (gateway, Vec::new()))
            .collect();
        let new_by_old: HashMap<ElementId, ElementId> = pools
            .new
            .method_ids()
            .filter_map(|new_method| Some((old_version_of(new_method)?, new_method)))
            .collect();

        for &old_method in old_methods {
            let new_method = new_by_old.get(&old_method).copied();
            // The routes of a moved method belong to its new package.
            let gateways = match new_method {
                Some(new_method) => Gateway::of_method(pools.new, new_method),
                None => Gateway::of_method(pools.old, old_method),
            };
            for gateway in &gateways {
                let Some(served) = old_routes.get_mut(gateway) else {
                    continue;
                };
                for route in routes_of(pools.old, old_method) {
                    served.push(ServedRoute {
                        route,
                        old_method,
                        new_method,
                        current_method: OnceCell::new(),
                    });
                }
            }
        }

        Self {
            pools,
            old_routes,
            new_routes: HashMap::default(),
            allowance: WorkAllowance { left: MAX_WORK },
        }
    }

    /// Returns an entry for each new route of `method` that shadows another method's route.
    /// `old_method` is the old version of `method`, if any.
    fn shadowings_by(
        &mut self,
        method: ElementId,
        old_method: Option<ElementId>,
    ) -> Result<Vec<Shadowing>, TooManyRoutes> {
        let pools = self.pools;
        let gateways = Gateway::of_method(pools.new, method);
        let earlier_routes = match old_method {
            Some(old_method) => routes_of(pools.old, old_method),
            None => Vec::new(),
        };

        let mut shadowings = Vec::new();
        for route in routes_of(pools.new, method) {
            let is_new_or_wider = !earlier_routes.iter().any(|earlier| earlier.covers(&route));
            if !is_new_or_wider {
                continue;
            }
            let mut covered = Vec::new();
            for gateway in &gateways {
                let served = &self.old_routes[gateway];
                covered.extend(self.allowance.covered_by(&route, served)?);
            }
            if is_inherited(pools, method, &route, &covered) {
                // Only one method can take over a route, unless several had it.
                let equal = covered.iter().filter(|other| other.route.covers(&route));
                if equal.map(|other| other.old_method).all_equal() {
                    shadowings.extend(self.add_new_route(method, route, &gateways));
                }
                continue;
            }

            // An identical route is the one to name.
            covered.sort_by_cached_key(|other| !other.route.covers(&route));
            let mut candidates = Vec::new();
            for other in covered {
                // Skip the method's own routes and any routes that it already shadowed.
                if !has_same_name(pools, other.old_method, method)
                    && !self.allowance.any_covers(&earlier_routes, &other.route)?
                    && let Some(shadowed) = other.current_method(pools.new)
                {
                    candidates.push(Shadowing::new((method, &route), (shadowed, &other.route)));
                    break;
                }
            }
            candidates.extend(self.add_new_route(method, route, &gateways));
            let candidates = candidates.into_iter();
            shadowings.extend(candidates.min_by_key(|shadowing| !shadowing.is_identical));
        }
        Ok(shadowings)
    }

    /// Records a new `route` of `method`. Returns a shadowing if another method has gained the same one.
    fn add_new_route(
        &mut self,
        method: ElementId,
        route: Route,
        gateways: &[Gateway],
    ) -> Option<Shadowing> {
        let (pool, route) = (self.pools.new, Rc::new(route));
        for gateway in gateways {
            let (first, other) = self
                .new_routes
                .entry((gateway.clone(), example_request(&route)))
                .or_insert_with(|| (method, Rc::clone(&route)));
            let is_identical = route.covers(other) && other.covers(&route);
            if is_identical && pool.full_name(*first) != pool.full_name(method) {
                return Some(Shadowing::new((method, &route), (*first, other)));
            }
        }
        None
    }
}

/// Whether a route is new to its method but not to the gateway, because the file was copied, the
/// method was renamed, or the route moved from another method. `covered` lists the old routes that
/// `route` covers.
fn is_inherited(
    pools: OldNew<&Pool>,
    method: ElementId,
    route: &Route,
    covered: &[&ServedRoute],
) -> bool {
    let mut equal_routes = covered.iter().filter(|other| other.route.covers(route));
    equal_routes.any(|other| {
        has_same_name(pools, other.old_method, method) || other.current_method(pools.new).is_none()
    })
}

/// Whether two methods have the same full name, as happens when a file is copied.
fn has_same_name(pools: OldNew<&Pool>, old: ElementId, new: ElementId) -> bool {
    pools.old.simple_name(old) == pools.new.simple_name(new)
        && pools.old.full_name(old) == pools.new.full_name(new)
}

fn routes_of(pool: &Pool, method: ElementId) -> Vec<Route> {
    pool.method(method)
        .map(|method| routes(pool, method))
        .unwrap_or_default()
}

/// The remaining [`MAX_WORK`] budget. Every new route is compared with every old route, which would
/// take quadratic time without a limit.
struct WorkAllowance {
    left: usize,
}

/// The work budget is exhausted.
struct TooManyRoutes;

impl WorkAllowance {
    /// Returns the old routes that `route` covers completely.
    fn covered_by<'s>(
        &mut self,
        route: &Route,
        served: &'s [ServedRoute],
    ) -> Result<Vec<&'s ServedRoute>, TooManyRoutes> {
        self.spend(route, served.len())?;
        let covered = served.iter().filter(|other| route.covers(&other.route));
        Ok(covered.collect())
    }

    fn any_covers(&mut self, routes: &[Route], other: &Route) -> Result<bool, TooManyRoutes> {
        self.spend(other, routes.len())?;
        Ok(routes.iter().any(|route| route.covers(other)))
    }

    /// Deducts the cost of comparing `route` with `comparisons` other routes.
    fn spend(&mut self, route: &Route, comparisons: usize) -> Result<(), TooManyRoutes> {
        let work = comparisons.saturating_mul(WORK_PER_COMPARISON + route.path.text().len());
        self.left = self.left.checked_sub(work).ok_or(TooManyRoutes)?;
        Ok(())
    }
}
